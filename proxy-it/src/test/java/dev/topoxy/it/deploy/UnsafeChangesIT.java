package dev.topoxy.it.deploy;

import static dev.topoxy.testkit.streams.DeployedApplication.awaitFailure;
import static dev.topoxy.testkit.streams.DeployedApplication.awaitTasks;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.filters.testkit.Topologies.Topics;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts versions that keep the names of all stores, and would still fill them with other data. */
class UnsafeChangesIT {

    private enum Change {
        NONE,
        OTHER_KEYS,
        OTHER_INPUT,
        SHORTER_WINDOWS,
        SESSION_WINDOWS,
        SWAPPED_COUNTS,
        NEW_FILTER
    }

    private static final Map<Change, String> CAUSES = Map.of(
            Change.OTHER_KEYS, "counts may have other keys",
            Change.OTHER_INPUT, "counts will be fed from other topics",
            Change.SHORTER_WINDOWS, "recent may have other windows",
            Change.SESSION_WINDOWS, "recent may have other windows",
            Change.SWAPPED_COUNTS, "Reordering or naming operators renumbers 2 stores");

    private static final Map<String, String> SERDES = Map.of(
            "default.key.serde",
            Serdes.StringSerde.class.getName(),
            "default.value.serde",
            Serdes.StringSerde.class.getName());

    @TempDir
    Path directory;

    @Test
    void each_is_rejected_with_its_cause_and_a_harmless_version_is_let_in() throws Exception {
        DeployedApplication application = DeployedApplication.create(
                DeployedApplication.sharedBroker(DeployedApplication.BROKER_VERSION), "unsafe", SERDES);
        try (ProxyProcess proxy = application.startProxy(directory, Duration.ofMinutes(30));
                StreamsApp running = application.start(proxy, topics -> version(topics, Change.NONE))) {
            application.awaitDescription(proxy, "large");
            CAUSES.forEach((change, cause) -> {
                try (StreamsApp unsafe = application.startWithoutWaiting(proxy, topics -> version(topics, change))) {
                    assertThat(awaitFailure(unsafe)).as(change.name()).contains(cause);
                }
            });
            try (StreamsApp safe = application.start(proxy, topics -> version(topics, Change.NEW_FILTER))) {
                awaitTasks(safe);
                assertThat(safe.failure()).isEmpty();
            }
            assertThat(running.failure()).isEmpty();
        }
    }

    private static Topology version(Topics topics, Change change) {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> orders = builder.stream(topics.orders());
        KStream<String, String> returns = builder.stream(Topologies.returns(topics));
        returns.to(topics.totals());

        for (String size : change == Change.SWAPPED_COUNTS ? List.of("small", "large") : List.of("large", "small")) {
            orders.filter((key, value) -> (value.length() > 3) == size.equals("large"), Named.as(size))
                    .groupByKey()
                    .count();
        }

        Duration length =
                Duration.ofMinutes(change == Change.SHORTER_WINDOWS || change == Change.SESSION_WINDOWS ? 5 : 60);
        if (change == Change.SESSION_WINDOWS) {
            orders.groupByKey()
                    .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(length))
                    .count(Materialized.as("recent"));
        } else {
            orders.groupByKey()
                    .windowedBy(TimeWindows.ofSizeWithNoGrace(length))
                    .count(Materialized.as("recent"));
        }

        KGroupedStream<String, String> counted = switch (change) {
            case OTHER_KEYS -> orders.groupBy((key, value) -> value);
            case OTHER_INPUT -> returns.groupByKey();
            case NEW_FILTER -> orders.filter((key, value) -> !value.isEmpty()).groupByKey();
            default -> orders.groupByKey();
        };
        counted.count(Materialized.as("counts"));
        return builder.build();
    }
}
