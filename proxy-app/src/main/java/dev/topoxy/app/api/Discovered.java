package dev.topoxy.app.api;

import dev.topoxy.filters.group.Protocol;
import dev.topoxy.monitor.model.discovery.DiscoveredGroup;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Part of the API response about an application that does not connect through Topoxy. Topoxy has found the application
 * by querying the brokers. This record tells the user how to connect the application through Topoxy, and why.
 *
 * @param time when the brokers last described the application's group
 * @param gains the features that the user would get if the application connected through Topoxy
 */
record Discovered(Instant time, List<String> gains, String howToConnect) {

    private static final List<String> GAINS = List.of(
            "The cause of an incident: errors, crash loops, blocked threads and open transactions",
            "Each rebalance with its reason, and the versions of the topology",
            "Exact lag, output topics, and what each thread waits for");

    private static final String STREAMS_GAIN =
            "From Kafka Streams 4.4 every processor in the drawing, and rolling deployments of a changed topology";

    private static final String CLASSIC_GAIN = "A warning when a new version leaves state behind";

    private static final String HOW =
            "Set its `bootstrap.servers` to Topoxy's address, and restart its instances one by one.";

    static Discovered of(DiscoveredGroup group) {
        List<String> gains = new ArrayList<>(GAINS);
        gains.add(group.membership().protocol().equals(Optional.of(Protocol.STREAMS)) ? STREAMS_GAIN : CLASSIC_GAIN);
        return new Discovered(group.time(), gains, HOW);
    }
}
