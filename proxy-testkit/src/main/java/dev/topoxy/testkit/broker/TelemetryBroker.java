package dev.topoxy.testkit.broker;

/** The broker that the tests of live metrics share. */
public final class TelemetryBroker {

    /** Select another one with {@code -Dtopoxy.telemetry.broker=4.2.2}. */
    public static final String VERSION = System.getProperty("topoxy.telemetry.broker", KafkaArtifacts.V4_4);

    private TelemetryBroker() {}

    /** Returns a broker with the user alice, who has no permissions. Its internal listener needs no login. */
    public static KafkaCluster shared() {
        return SharedBrokers.of(ClusterSpec.of(VERSION)
                .withFastHeartbeats()
                .withSasl(BrokerSasl.withAdmin().withPlainUser("alice", "alice-secret")));
    }
}
