package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.client.ProxiedClusterId;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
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
    private final ProxiedClusterId reportedId;
    private volatile CompletionStage<?> clientsMayStart = CompletableFuture.completedFuture(null);
    private volatile Optional<String> configuredId = Optional.empty();

    public ClusterIdentity(KafkaAccess access) {
        this.access = access;
        this.reportedId = access.clusterId();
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
        return configuredId.or(reportedId::get).orElse("");
    }

    /** Sets the id that the user has configured, which takes the place of the {@link ProxiedClusterId}. */
    void fixId(String configured) {
        configuredId = Optional.of(configured);
    }

    /** Passes on the id that a broker has reported to the store. Does not block. */
    public void learnId(String reported) {
        reportedId.report(reported);
    }

    /** Adds the header that names this cluster to a record that is about to be written. */
    public ProducerRecord<String, byte[]> label(ProducerRecord<String, byte[]> record) {
        record.headers().add(TopicRecord.CLUSTER, id().getBytes(StandardCharsets.UTF_8));
        return record;
    }

    /** Returns whether the record names another cluster. */
    public boolean isForeign(TopicRecord record) {
        return record.clusterId().isPresent() && !record.clusterId().get().equals(id());
    }
}
