/// The proof of "nothing but a JDK": the module may read `java.base` and, for the kernel's options
/// of a socket, `jdk.net`, no more. The jar itself is started from the class path;
/// the compiler checks this file all the same.
///
/// The exported packages are offered to clients, such as `examples/Wall.java`: a program written
/// against them works with every later version. All other packages are internal, and may change.
module swarm {
    requires jdk.net;

    exports swarm.http;
    exports swarm.json;
}
