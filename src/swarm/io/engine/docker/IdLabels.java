package swarm.io.engine.docker;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import swarm.core.engine.Container;
import swarm.http.Request;
import swarm.json.Json;
import swarm.runtime.Cache;

/// The labels with the id of a task or an attachment, which mark a container as the swarm's.
///
/// `docker commit` copies a container's labels into the image, and every container of that image
/// inherits them. An id is random and given to one container, so a container whose image has the
/// same id is a user's copy. This class removes such ids before anything else reads the labels.
public final class IdLabels {
    /// More images than the containers of one node use.
    private static final int IMAGES_MAX = 1_000;

    private final DockerApi api;
    /// By image id, the image's labels, which never change.
    private final Cache<String, Json.Obj> images = new Cache<>(IMAGES_MAX);

    IdLabels(DockerApi api) {
        this.api = api;
    }

    /// Returns an item of the engine's list of containers, without inherited ids.
    public Container listed(Json.Obj json) throws IOException {
        return withoutInherited(ContainerJson.listed(json), json.str("ImageID"));
    }

    /// Returns the result of an inspection, without inherited ids.
    public Container inspected(Json.Obj json) throws IOException {
        return withoutInherited(ContainerJson.inspected(json), json.str("Image"));
    }

    private Container withoutInherited(Container container, String image) throws IOException {
        for (String label : List.of(Container.TASK, Container.ATTACHMENT)) {
            if (container.labels().containsKey(label) && !image.isEmpty()) {
                container.labels().remove(label, labelsOf(image).str(label));
            }
        }
        return container;
    }

    private Json.Obj labelsOf(String image) throws IOException {
        Optional<Json.Obj> known = images.find(image);
        if (known.isPresent()) {
            return known.get();
        }
        EngineResponse found = api.ask("/images/" + Request.escaped(image) + "/json");
        if (found.status() != 200) {
            return Json.obj();
        }
        return images.put(image, found.json().asObj().obj("Config").obj("Labels"));
    }
}
