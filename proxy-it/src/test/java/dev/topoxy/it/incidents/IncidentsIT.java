package dev.topoxy.it.incidents;

import dev.topoxy.testkit.incident.IncidentSuite;
import dev.topoxy.testkit.process.Workspace;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks with a few incidents that gateways, sidecars, a viewer and a proxy without credentials are wired correctly. Replays
 * of recordings check the diagnosis of all incidents. The system property {@code topoxy.incidents} selects others by a
 * pattern. What the API has shown of each is in {@code target/incidents}, beside the logs of the proxies.
 */
class IncidentsIT {

    private static final String WIRING = String.join(
            "|",
            "poison-with-sidecar", // a viewer, and a sidecar that restarts
            "closed-b", // a stop, whose lag only the proxy's own queries show
            "replaced-thread", // reports of clients
            "old-password"); // a proxy without credentials

    @TestFactory
    Stream<DynamicTest> each_incident_gets_its_diagnosis() throws Exception {
        Pattern names = Pattern.compile(System.getProperty("topoxy.incidents", WIRING));
        return IncidentSuite.play(names, Workspace.target("incidents")).stream()
                .map(outcome -> DynamicTest.dynamicTest(outcome.name(), () -> {
                    if (outcome.failure().isPresent()) {
                        throw outcome.failure().get();
                    }
                }));
    }
}
