package swarm.core.agent;

import swarm.core.model.ImageReference;
import swarm.core.model.Phrases;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskStatus;

/// Gives the error of a pull its remedy, if the registry demands or refuses a login.
final class RefusedLogin {
    private RefusedLogin() { }

    /// Returns the status with that problem, or unchanged if it has another error. Registries
    /// answer the same for an image that does not exist.
    static TaskStatus explained(Task task, TaskStatus status) {
        if (!Phrases.saysLoginRefused(status.err())) {
            return status;
        }
        ImageReference image = ImageReference.of(task.spec().container().image());
        String login = ("docker login " + image.registry()).strip();
        return status.explainedBy(Problem.Kind.LOGIN_REFUSED.of(status.err()).withRemedy(
                "If the image's name is right, run `" + login + "`, and deploy again with the "
                + "login: `swarm service update --with-registry-auth --image "
                + image.withoutDigest() + " " + task.serviceName() + "`."));
    }
}
