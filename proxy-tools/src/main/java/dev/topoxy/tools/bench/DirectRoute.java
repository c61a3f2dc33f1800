package dev.topoxy.tools.bench;

import dev.topoxy.testkit.process.ProcessStats;
import java.util.Optional;

/** The direct connection to the broker, which is the baseline. */
record DirectRoute(String bootstrap) implements BenchRoute {

    static final String NAME = "direct";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Optional<ProcessStats> process() {
        return Optional.empty();
    }

    @Override
    public void close() {}
}
