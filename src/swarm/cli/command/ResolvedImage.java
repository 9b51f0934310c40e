package swarm.cli.command;

import java.util.ArrayList;
import java.util.List;
import swarm.core.model.ImageReference;
import swarm.http.Headers;
import swarm.http.Request;
import swarm.json.Json;

/// The digest and the platforms that the daemon reports for an image's tag. A service records them,
/// so that all nodes run the same image. `warning` is empty unless the daemon knows no digest.
///
/// Source: moby client/service_create.go.
public record ResolvedImage(String digest, List<Json> platforms, String warning) {
    /// Leaves a spec as it is.
    public static final ResolvedImage NONE = new ResolvedImage("", List.of(), "");
    /// The status from a daemon whose engine has no images.
    private static final int NO_IMAGES = 501;
    private static final String UNRESOLVED = """
        image NAME could not be accessed on a registry to record
        its digest. Each node will access NAME independently,
        possibly leading to different nodes running different
        versions of the image.
        """;

    /// Asks the daemon, unless the image is named by a digest or an id, or the user declines.
    public static ResolvedImage of(CommandContext context, String image) throws CommandException {
        return of(context, image, "");
    }

    /// Like `of`, but only an image that was built on this node has a digest.
    public static ResolvedImage ofBuild(CommandContext context, String image)
            throws CommandException {
        return of(context, image, "?local=1");
    }

    private static ResolvedImage of(CommandContext context, String image, String query)
            throws CommandException {
        if (image.matches("|.*@.*") || ImageReference.isId(image)
                || context.args.isSet("no-resolve-image")) {
            return NONE;
        }
        Headers login = context.login(image);
        try {
            Json.Obj found = context.call("GET", "/distribution/" + path(image) + "/json" + query,
                    Json.NULL, login).asObj();
            return new ResolvedImage(found.obj("Descriptor").str("digest"),
                    found.arr("Platforms").stream().map(ResolvedImage::platform).toList(), "");
        } catch (CommandException failed) {
            if (failed.answered == 0) {
                throw failed;
            }
            return failed.answered == NO_IMAGES ? NONE
                    : new ResolvedImage("", List.of(), UNRESOLVED.replace("NAME", image));
        }
    }

    /// Returns the spec of a service with the digest and the platforms.
    public Json.Obj into(Json.Obj spec) {
        Json.Obj pinned = digest.isEmpty() ? spec : SpecPatch.put(spec, SpecPatch.IMAGE,
                new Json.Str(SpecPatch.at(spec, SpecPatch.IMAGE).asStr() + "@" + digest));
        return platforms.isEmpty() ? pinned : SpecPatch.put(pinned,
                "TaskTemplate.Placement.Platforms", new Json.Arr(platforms));
    }

    /// Returns the daemon's answer to a create or update with the warning, unless it has its own
    /// about the image.
    public Json.Obj warned(Json.Obj answer) {
        List<Json> all = new ArrayList<>(answer.arr("Warnings"));
        if (warning.isEmpty() || all.stream().anyMatch(its -> its.asStr().contains("image "))) {
            return answer;
        }
        all.addFirst(new Json.Str(warning));
        return answer.with("Warnings", new Json.Arr(all));
    }

    private static String path(String image) {
        return Request.escaped(image).replace("%2F", "/").replace("%3A", ":");
    }

    /// Nodes name the architecture `arm` in many ways, so it is left open.
    private static Json platform(Json image) {
        String architecture = image.asObj().str("architecture");
        return Json.obj().with("Architecture", architecture.equals("arm") ? "" : architecture)
                .with("OS", image.asObj().str("os"));
    }
}
