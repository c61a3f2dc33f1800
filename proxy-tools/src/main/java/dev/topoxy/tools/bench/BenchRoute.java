package dev.topoxy.tools.bench;

import dev.topoxy.testkit.process.ProcessStats;
import java.util.Map;
import java.util.Optional;

/** A route from clients to the broker. */
interface BenchRoute extends AutoCloseable {

    /** Returns the name for reports. */
    String name();

    /** Returns the {@code bootstrap.servers} for clients. */
    String bootstrap();

    /** Returns additional client settings. */
    default Map<String, String> clientProperties() {
        return Map.of();
    }

    default boolean tls() {
        return !clientProperties().isEmpty();
    }

    /** Returns statistics of the proxy process, if there is one. */
    Optional<ProcessStats> process();

    @Override
    void close();
}
