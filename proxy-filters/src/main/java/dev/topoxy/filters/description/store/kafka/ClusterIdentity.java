package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.filters.client.ClusterIdQuery;
import dev.topoxy.filters.client.KafkaAccess;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The Kafka cluster for which a {@code kafka} description store keeps topology descriptions, with the cluster id once
 * the id is known. The proxies of several clusters may share the description store's topics, so each record names its
 * cluster in a header. Earlier Topoxy releases neither write nor read that header. Thread-safe.
 */
public final class ClusterIdentity {

    private final KafkaAccess access;
    private volatile CompletionStage<?> clientsMayStart = CompletableFuture.completedFuture(null);
    private volatile String id = "";
    private volatile boolean hasAsked;
    private boolean isIdFixed;

    /** Creates a cluster whose id is not known yet. */
    public ClusterIdentity(KafkaAccess access) {
        this.access = access;
    }

    public KafkaAccess access() {
        return access;
    }

    /** Postpones all later calls of {@link #startClient} until the signal completes. */
    void startClientsAfter(CompletionStage<?> signal) {
        clientsMayStart = signal;
    }

    /** Runs the start of a Kafka client, at once or on the thread that completes the awaited signal. */
    void startClient(Runnable start) {
        CompletionStage<Void> unused = clientsMayStart.thenRun(start);
    }

    /** Returns the id, or an empty string while it is unknown. */
    String id() {
        return id;
    }

    /** Sets the id that the user has configured. Ids that brokers report are ignored from then on. */
    synchronized void fixId(String configured) {
        id = configured;
        isIdFixed = true;
    }

    /**
     * Sets the id that a broker has reported, unless the user has configured an id. The reported id changes if the
     * cluster is replaced. Does not block.
     */
    public synchronized void learnId(String reported) {
        if (!isIdFixed) {
            if (!id.isEmpty() && !id.equals(reported)) {
                access.recovery().clusterReplaced();
            }
            id = reported;
        }
    }

    /**
     * Repeats {@link #askForId}, if that method was called before. A Topoxy process in viewer mode depends on this,
     * because it relays no client traffic from which it could learn the id.
     */
    void askAgain() {
        if (hasAsked) {
            askForId();
        }
    }

    /** Asks the brokers for the id once, in the background. */
    void askForId() {
        hasAsked = true;
        ClusterIdQuery.start(access, this::learnId);
    }

    /** Adds the header that names this cluster to a record that is about to be written. */
    public ProducerRecord<String, byte[]> label(ProducerRecord<String, byte[]> record) {
        record.headers().add(TopicRecord.CLUSTER, id.getBytes(StandardCharsets.UTF_8));
        return record;
    }

    /** Returns whether the record names another cluster. */
    public boolean isForeign(TopicRecord record) {
        return record.clusterId().isPresent() && !record.clusterId().get().equals(id);
    }
}
