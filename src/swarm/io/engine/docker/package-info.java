/// A Docker engine, used through its API. Only this kind of engine has images and networks.
///
/// This package must not decide when a container runs.
///
/// Start with [swarm.io.engine.docker.DockerEngine].
/// Next: `io.engine.process`.
package swarm.io.engine.docker;
