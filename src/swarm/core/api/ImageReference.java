package swarm.core.api;

import java.util.regex.Pattern;

/// Checks image references such as `nginx` and `repo.example:5000/team/app:1.2@sha256:…`. The first
/// part may be the host of a registry; all others are a path in it.
/// (github.com/distribution/reference, its grammar)
final class ImageReference {
    /// Docker's limit for the part before tag and digest, in characters.
    private static final int NAME_LENGTH_MAX = 255;
    private static final String LABEL = "[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?";
    private static final String PART = "[a-z0-9]++(?:(?:[._]|__|-++)[a-z0-9]++)*";
    private static final Pattern NAME = Pattern.compile("(?:" + LABEL + "(?:\\." + LABEL
            + ")*(?::[0-9]+)?/)?" + PART + "(?:/" + PART + ")*");
    private static final Pattern ID = Pattern.compile("[a-f0-9]{64}");
    private static final Pattern VERSION = Pattern.compile("(?::[a-zA-Z0-9_][a-zA-Z0-9_.-]{0,127})?"
            + "(?:@(?:sha256:[a-f0-9]{64}|sha384:[a-f0-9]{96}|sha512:[a-f0-9]{128}))?");

    private ImageReference() { }

    /// Whether Docker accepts the text as an image reference.
    static boolean valid(String text) {
        int digest = (text + "@").indexOf('@');
        int tag = text.lastIndexOf(':', digest);
        int end = tag > text.lastIndexOf('/', digest) ? tag : digest;
        String name = text.substring(0, end);
        return end <= NAME_LENGTH_MAX && NAME.matcher(name).matches() && !ID.matcher(name).matches()
                && VERSION.matcher(text.substring(end)).matches();
    }

    /// Returns a reference as Docker's client writes it: without the default registry and its
    /// `library`, and with the tag `latest` if it has neither tag nor digest.
    static String familiar(String text) {
        String name = text.replaceFirst("^(index\\.)?docker\\.io/(?![^/]*\\.[^/]*/|localhost/)", "")
                .replaceFirst("^library/(?!.*/)", "");
        return name.lastIndexOf(':') > name.lastIndexOf('/') ? name : name + ":latest";
    }
}
