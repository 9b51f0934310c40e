package swarm.json;

/// A template that cannot be parsed or expanded, and why.
public final class TemplateException extends Exception {
    private static final long serialVersionUID = 1;
    /// Messages quote values, and are stored in the statuses of tasks.
    private static final int LENGTH_MAX = 2_000;

    TemplateException(String message) {
        super("template: " + (message.length() <= LENGTH_MAX ? message
                : message.substring(0, LENGTH_MAX) + "..."));
    }
}
