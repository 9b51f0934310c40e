package swarm.cli.host;

import java.io.File;
import java.io.IOException;
import java.util.Map;
import swarm.cli.command.Hints;

/// How the user has started this program: by the installed launcher or with `java -jar`, and with
/// or without sudo.
///
/// An edge. sudo has a PATH of its own, which lacks `/usr/local/bin` on RHEL.
///
/// Source: sudo(8), ENVIRONMENT; sudoers(5), `secure_path`.
///
/// @param name       the first word that the user types
/// @param executable the file that it stands for
/// @param arguments  the words between that and a command, each after a space
public record Invocation(String name, File executable, String arguments) {
    /// The part of sudo's PATH that is certain. A user may not read the setting.
    private static final String SECURE_PATH = "/usr/bin";
    /// The command of `sudo -i`, `sudo -s` or `sudo su -`, after which the user types as root.
    private static final String ROOTS_SHELL = "\\S*/([a-z]*sh|su)( -\\S*| root)*";

    /// A script that starts the JVM, such as the launcher or a lab, names its own command.
    static Invocation ofThisProcess() {
        String script = System.getProperty("swarm.program", "");
        if (script.isEmpty()) {
            return ofClassPath(System.getProperty("java.class.path", ""));
        }
        String name = script.split(" ")[0];
        String launcher = System.getProperty("swarm.launcher", "");
        return launcher.isEmpty()
                ? new Invocation(name, new File(name), script.substring(name.length()))
                : ofLauncher(name, launcher, System.getenv().getOrDefault("PATH", ""));
    }

    /// The user types the launcher's file if its name finds another program on the path or none,
    /// as with an unpacked bundle.
    static Invocation ofLauncher(String name, String file, String path) {
        Invocation byName = new Invocation(name, new File(file), "");
        return byName.isOn(path) ? byName : new Invocation(Hints.quoted(file), new File(file), "");
    }

    /// With `java -jar` the class path is the jar, even if an old `java` has started a newer one.
    public static Invocation ofClassPath(String classPath) {
        if (!classPath.endsWith(".jar")) {
            return new Invocation("swarm", new File("swarm"), "");
        }
        return new Invocation("java", new File(System.getProperty("java.home"), "bin/java"),
                " -jar " + Hints.quoted(classPath));
    }

    /// Returns the hints for root, whose process has these variables.
    public Hints forRoot(Map<String, String> variables) {
        boolean underSudo = !variables.getOrDefault("SUDO_USER", "").isEmpty()
                && !variables.getOrDefault("SUDO_COMMAND", "").matches(ROOTS_SHELL);
        if (!underSudo) {
            return new Hints(command(), "sudo " + command(), false);
        }
        String command = withSudo(variables.getOrDefault("PATH", ""));
        return new Hints(command, command, true);
    }

    /// Returns the hints for another user.
    Hints forUser(boolean usesHostsNode) {
        return new Hints(command(), withSudo(SECURE_PATH), usesHostsNode);
    }

    private String command() {
        return name + arguments;
    }

    private String withSudo(String path) {
        return "sudo " + (isOn(path) ? command() : Hints.quoted(executable.getPath()) + arguments);
    }

    /// Returns whether a search of the path for the name finds the executable.
    private boolean isOn(String path) {
        try {
            for (String dir : path.split(":")) {
                File found = new File(dir, name);
                if (found.exists()) {
                    return found.getCanonicalFile().equals(executable.getCanonicalFile());
                }
            }
            return false;
        } catch (IOException unknown) {
            return false;
        }
    }
}
