package swarm.core.model;

import java.util.regex.Pattern;

/// The parts of an image reference such as `nginx` or `repo.example:5000/team/app:1.2@sha256:…`.
/// The `name` is a path, which may begin with the host of a registry. An absent `tag` or `digest`
/// is empty. An image's id reads as a name, or as the name `sha256` with a tag.
/// (github.com/distribution/reference, its grammar)
public record ImageReference(String name, String tag, String digest) {
    /// Docker's limit for the part before tag and digest, in characters.
    private static final int NAME_LENGTH_MAX = 255;
    private static final String LABEL = "[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?";
    private static final String PART = "[a-z0-9]++(?:(?:[._]|__|-++)[a-z0-9]++)*";
    private static final Pattern NAME = Pattern.compile("(?:" + LABEL + "(?:\\." + LABEL
            + ")*(?::[0-9]+)?/)?" + PART + "(?:/" + PART + ")*");
    private static final Pattern ID = Pattern.compile("[a-f0-9]{64}");
    private static final Pattern VERSION = Pattern.compile("(?::[a-zA-Z0-9_][a-zA-Z0-9_.-]{0,127})?"
            + "(?:@(?:sha256:[a-f0-9]{64}|sha384:[a-f0-9]{96}|sha512:[a-f0-9]{128}))?");

    /// Splits any text, without checking it.
    public static ImageReference of(String text) {
        int at = text.indexOf('@');
        String tagged = at < 0 ? text : text.substring(0, at);
        String digest = at < 0 ? "" : text.substring(at + 1);
        int colon = tagged.lastIndexOf(':');
        if (colon <= tagged.lastIndexOf('/')) {
            return new ImageReference(tagged, "", digest);
        }
        return new ImageReference(tagged.substring(0, colon), tagged.substring(colon + 1), digest);
    }

    /// Returns whether Docker accepts the text as an image reference.
    public static boolean valid(String text) {
        String name = of(text).name;
        boolean nameIsValid = name.length() <= NAME_LENGTH_MAX && NAME.matcher(name).matches()
                && !ID.matcher(name).matches();
        return nameIsValid && VERSION.matcher(text.substring(name.length())).matches();
    }

    /// Returns a reference as Docker's client writes it: without the default registry and its
    /// `library`, and with a tag or a digest.
    public static String familiar(String text) {
        return withDefaultTag(text
                .replaceFirst("^(index\\.)?docker\\.io/(?![^/]*\\.[^/]*/|localhost/)", "")
                .replaceFirst("^library/(?!.*/)", ""));
    }

    /// Adds the tag `latest` to a text that is only a name.
    public static String withDefaultTag(String text) {
        return of(text).name.equals(text) ? text + ":latest" : text;
    }

    /// Returns whether a text is the whole id of an image, and so means one image without a digest.
    public static boolean isId(String text) {
        return ID.matcher(text.replaceFirst("^sha256:", "")).matches();
    }

    public static boolean hasDigest(String text) {
        return !of(text).digest.isEmpty();
    }

    /// Returns the digest in a text. A text without one, such as an id, stands for itself.
    public static String digestOrWhole(String text) {
        return hasDigest(text) ? of(text).digest : text;
    }

    /// Returns the host of the registry; empty for the default one.
    public String registry() {
        String first = name.substring(0, Math.max(0, name.indexOf('/')));
        return first.matches(".*[.:A-Z].*|localhost") ? first : "";
    }

    public boolean hasTag() {
        return !tag.isEmpty();
    }

    public String withoutDigest() {
        return hasTag() ? name + ":" + tag : name;
    }
}
