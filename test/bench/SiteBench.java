package bench;

import java.io.IOException;
import java.util.List;
import run.Argument;

/// A large [Site] in two forms: `FORM=docker` is [SiteTable], and `FORM=events` is [SiteEvents].
/// `N` sets the number of services.
final class SiteBench {
    private static final List<String> FORMS = List.of("docker", "events");
    private static final int SERVICES_MIN = 100;
    /// As many as the limit of tasks allows.
    private static final int SERVICES_MAX = 33_000;

    private SiteBench() {
    }

    static String run() throws IOException {
        List<String> forms = new Argument("FORM", System.getProperty("bench.form", ""))
                .among(FORMS);
        Argument services = new Argument("N", System.getProperty("bench.n", ""));
        StringBuilder text = new StringBuilder();
        for (String form : forms) {
            int count = (int) services.number(SERVICES_MIN, SERVICES_MAX,
                    form.equals("docker") ? 2_000 : 10_000);
            try (Installation installed = Installation.make()) {
                int stacks = count / Site.STACK;
                if (form.equals("docker")) {
                    text.append(SiteTable.run(installed, stacks));
                } else {
                    SiteEvents.run(installed, stacks);
                }
            }
        }
        return text.toString();
    }
}
