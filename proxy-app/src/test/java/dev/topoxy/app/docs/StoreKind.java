package dev.topoxy.app.docs;

import dev.topoxy.filters.description.plugin.PluginAdapter;
import dev.topoxy.filters.description.plugin.TestAdapters;
import dev.topoxy.plugin.TopologyDescriptionStore;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/** The kinds of description stores and plugins that the manual compares, each with its simplest implementation. */
enum StoreKind {
    BUILT_IN("built-in store"),
    BASE_CLASS("[plugin with the base class](plugins.md)"),
    KIP_1331("[plugin with only the KIP's interface](plugins.md#the-contract)"),
    KAFKA_4_4("[plugin for Kafka 4.4](plugins.md#plugins-for-kafka-44)");

    final String title;

    StoreKind(String title) {
        this.title = title;
    }

    PluginAdapter open(PluginDatabase database, LongSupplier nanoTime) {
        return switch (this) {
            case BUILT_IN -> TestAdapters.memoryStore();
            case BASE_CLASS -> TestAdapters.of(new BaseClassPlugin(database, nanoTime), nanoTime);
            case KIP_1331 -> TestAdapters.of(new KipPlugin(database), nanoTime);
            case KAFKA_4_4 -> TestAdapters.of(new KafkaPlugin(database), nanoTime);
        };
    }

    private static final class BaseClassPlugin extends TopologyDescriptionStore {
        private final PluginDatabase database;

        BaseClassPlugin(PluginDatabase database, LongSupplier nanoTime) {
            super(() -> TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong()), Runnable::run);
            this.database = database;
        }

        @Override
        protected CompletableFuture<Void> store(
                AuthorizableRequestContext context, String groupId, Uuid id, StreamsGroupTopologyDescription pushed) {
            return database.write(id, pushed);
        }

        @Override
        protected CompletableFuture<@Nullable StreamsGroupTopologyDescription> load(String groupId, Uuid id) {
            return database.read(id);
        }

        @Override
        protected CompletableFuture<Void> remove(String groupId) {
            return database.delete();
        }
    }

    /** Asks for each description that it lacks. */
    private record KipPlugin(PluginDatabase database)
            implements dev.topoxy.plugin.StreamsGroupTopologyDescriptionPlugin {

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public boolean requiresTopologyPush(AuthorizableRequestContext context, String groupId, Uuid id) {
            return !database.has(id);
        }

        @Override
        public CompletableFuture<Void> setTopology(
                AuthorizableRequestContext context, String groupId, Uuid id, StreamsGroupTopologyDescription pushed) {
            return database.write(id, pushed);
        }

        @Override
        public CompletableFuture<@Nullable StreamsGroupTopologyDescription> getTopology(
                AuthorizableRequestContext context, String groupId, Uuid id) {
            return database.read(id);
        }

        @Override
        public CompletableFuture<Void> deleteTopology(AuthorizableRequestContext context, String groupId) {
            return database.delete();
        }

        @Override
        public void close() {}
    }

    private record KafkaPlugin(PluginDatabase database)
            implements org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin {

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public CompletableFuture<Void> setTopology(String groupId, int epoch, StreamsGroupTopologyDescription pushed) {
            return database.write(epoch, pushed);
        }

        @Override
        public CompletableFuture<@Nullable StreamsGroupTopologyDescription> getTopology(String groupId, int epoch) {
            return database.read(epoch);
        }

        @Override
        public CompletableFuture<Void> deleteTopology(String groupId) {
            return database.delete();
        }

        @Override
        public void close() {}
    }
}
