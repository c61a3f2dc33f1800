package dev.topoxy.filters.description.store.kafka;

import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.internals.ProducerInterceptors;
import org.apache.kafka.clients.producer.internals.ProducerMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Creates a Kafka producer that never makes a broker create a topic.
 *
 * <p>By default, a broker creates a missing topic with default settings when a client asks for the topic's metadata.
 * The topic of the {@code kafka} description store would then not be compacted, and all proxies would refuse to use it.
 * A consumer can opt out with {@code allow.auto.create.topics}, but a producer has no such setting. Checking for the
 * topic before each write would not help, because a producer also requests metadata in the background, for example
 * after a reconnect.
 *
 * <p>This class therefore gives the producer a {@code ProducerMetadata} whose requests forbid topic creation. That
 * requires calling a non-public constructor of {@code KafkaProducer} by reflection.
 */
final class ExistingTopicsProducer {

    private ExistingTopicsProducer() {}

    /**
     * Creates a producer that behaves like {@code new KafkaProducer<>(settings)}, except that it never creates topics.
     *
     * @param whenRejected called on the producer's network thread whenever a broker rejects its login, also if the
     *     producer is idle. Must not block.
     */
    @SuppressWarnings("unchecked")
    static <K, V> Producer<K, V> create(
            Map<String, Object> settings, BiConsumer<Producer<K, V>, AuthenticationException> whenRejected) {
        var config = new ProducerConfig(settings);
        var metadata = new ExistingTopics(config);
        ClientUtils.maybeBootstrapMetadataSynchronously(
                config, config.getList(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG), metadata);
        try {
            var constructor = KafkaProducer.class.getDeclaredConstructor(
                    ProducerConfig.class,
                    Serializer.class,
                    Serializer.class,
                    ProducerMetadata.class,
                    KafkaClient.class,
                    ProducerInterceptors.class,
                    ApiVersions.class,
                    Time.class);
            constructor.setAccessible(true);
            // For each null argument, the producer creates the object from its settings.
            Producer<K, V> producer =
                    constructor.newInstance(config, null, null, metadata, null, null, new ApiVersions(), Time.SYSTEM);
            metadata.whenRejected = failure -> whenRejected.accept(producer, failure);
            return producer;
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof KafkaException failure ? failure : new KafkaException(e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("This version of kafka-clients is not the one that Topoxy needs", e);
        }
    }

    private static final class ExistingTopics extends ProducerMetadata {

        private volatile Consumer<AuthenticationException> whenRejected = failure -> {};

        ExistingTopics(ProducerConfig config) {
            super(
                    config.getLong(ProducerConfig.RETRY_BACKOFF_MS_CONFIG),
                    config.getLong(ProducerConfig.RETRY_BACKOFF_MAX_MS_CONFIG),
                    config.getLong(ProducerConfig.METADATA_MAX_AGE_CONFIG),
                    config.getLong(ProducerConfig.METADATA_MAX_IDLE_CONFIG),
                    new LogContext("[Producer clientId=" + config.getString(ProducerConfig.CLIENT_ID_CONFIG) + "] "),
                    new ClusterResourceListeners());
        }

        @Override
        public synchronized void fatalError(KafkaException failure) {
            super.fatalError(failure);
            if (failure instanceof AuthenticationException rejection) {
                whenRejected.accept(rejection);
            }
        }

        @Override
        public synchronized MetadataRequest.Builder newMetadataRequestBuilder() {
            return withoutCreation(super.newMetadataRequestBuilder().topics());
        }

        @Override
        public synchronized MetadataRequest.Builder newMetadataRequestBuilderForNewTopics() {
            return withoutCreation(super.newMetadataRequestBuilderForNewTopics().topics());
        }

        private static MetadataRequest.Builder withoutCreation(List<String> topics) {
            return new MetadataRequest.Builder(topics, /* allowAutoTopicCreation= */ false);
        }
    }
}
