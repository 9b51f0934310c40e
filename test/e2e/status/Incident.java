package e2e.status;

import java.io.IOException;

/// Something that goes wrong in an [IncidentSite], what the operator sees, and how it ends.
///
/// @param name    that of its recording in `golden/incidents`
/// @param symptom waits for what the operator sees, and returns that screen
/// @param repair  after which the swarm has no problem
record Incident(String name, Step fault, Symptom symptom, Step repair) {
    interface Step {
        void run(IncidentSite site) throws IOException;

        default Step then(Step next) {
            return site -> {
                run(site);
                next.run(site);
            };
        }
    }

    interface Symptom {
        String await(IncidentSite site) throws IOException;
    }
}
