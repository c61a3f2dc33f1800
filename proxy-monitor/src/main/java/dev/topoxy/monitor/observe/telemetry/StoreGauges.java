package dev.topoxy.monitor.observe.telemetry;

import java.util.regex.Pattern;

/**
 * Recognizes the clients whose metrics may include the gauges of RocksDB stores. For each push (KIP-714), a client
 * reads all its gauges, whichever metrics were requested. If another thread closes a store or a window segment at that
 * moment, the JVM can crash (KAFKA-10025).
 *
 * <p>Since 4.0, Kafka Streams adds these gauges to the main consumer of each stream thread, and to the consumer of the
 * global thread. It sets the ends of their client ids itself, whatever the application has configured. So they are known
 * from their first request on, at any proxy, and before they join a group.
 */
public final class StoreGauges {

    /** The line of a cluster's configuration with which Topoxy also requests metrics from these clients. */
    public static final String OPT_IN = "`telemetry.accept.rocksdb.crash.risk: true`";

    /** Matches anywhere in an id, because a {@code KafkaClientSupplier} may have added to it. */
    private static final Pattern CONSUMER_ID = Pattern.compile("-StreamThread-\\d+-consumer|-global-consumer");

    /** Confluent's versions up to 7, such as {@code 7.9.0-ccs}, are Kafka 3 or older. */
    private static final Pattern BEFORE_4_0 = Pattern.compile("[0-3]\\.|[5-7]\\.\\d+\\.\\d+-c");

    private StoreGauges() {}

    /** Returns whether a Java client may have the gauges. A version that is empty or unfamiliar counts as a new one. */
    public static boolean mayBeIn(String clientId, String version) {
        return CONSUMER_ID.matcher(clientId).find()
                && !BEFORE_4_0.matcher(version).lookingAt();
    }
}
