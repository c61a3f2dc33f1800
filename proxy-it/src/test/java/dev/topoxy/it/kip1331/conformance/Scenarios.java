package dev.topoxy.it.kip1331.conformance;

import java.util.List;
import java.util.stream.Stream;

/** All scenarios. Slow scenarios come first, so that others run in the meantime. */
final class Scenarios {

    private Scenarios() {}

    static List<Scenario> all() {
        return Stream.concat(PluginScenarios.longRunning().stream(), quick().stream())
                .toList();
    }

    /** Returns all but those that wait for a minute. */
    static List<Scenario> quick() {
        return Stream.of(
                        ClientScenarios.all(),
                        PluginScenarios.all(),
                        PluginCallScenarios.all(),
                        PushScenarios.all(),
                        ShapeScenarios.all(),
                        HeartbeatScenarios.all(),
                        RepairScenarios.all(),
                        DescribeScenarios.all(),
                        DeleteScenarios.all(),
                        OtherGroupScenarios.all(),
                        AccessScenarios.all(),
                        WireScenarios.all())
                .flatMap(List::stream)
                .toList();
    }
}
