package dev.topoxy.telemetry;

import dev.topoxy.testkit.BrokerSasl;
import dev.topoxy.testkit.ClusterSpec;
import dev.topoxy.testkit.KafkaArtifacts;
import dev.topoxy.testkit.KafkaCluster;
import dev.topoxy.testkit.SharedBrokers;

/** The broker that the tests of live metrics share. */
final class TelemetryBroker {

    /** Select another one with {@code -Dtopoxy.telemetry.broker=4.2.2}. */
    static final String VERSION = System.getProperty("topoxy.telemetry.broker", KafkaArtifacts.V4_4);

    private TelemetryBroker() {}

    /** Returns a broker with the user alice, who has no permissions. Its internal listener needs no login. */
    static KafkaCluster shared() {
        return SharedBrokers.of(ClusterSpec.of(VERSION)
                .withFastHeartbeats()
                .withSasl(BrokerSasl.withAdmin().withPlainUser("alice", "alice-secret")));
    }
}
