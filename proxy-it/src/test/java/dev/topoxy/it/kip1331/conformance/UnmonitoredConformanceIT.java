package dev.topoxy.it.kip1331.conformance;

import dev.topoxy.testkit.process.Workspace;
import java.util.List;

/** Checks that the coordinator needs no monitor to respond like a native broker. */
class UnmonitoredConformanceIT extends ConformanceIT {

    @Override
    ConformanceTargets startTargets() throws Exception {
        return ConformanceTargets.start(Workspace.target("conformance-unmonitored"), false);
    }

    @Override
    List<Scenario> scenarios() {
        return Scenarios.all();
    }
}
