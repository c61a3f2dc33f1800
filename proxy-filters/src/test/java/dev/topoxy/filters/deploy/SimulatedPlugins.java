package dev.topoxy.filters.deploy;

import dev.topoxy.filters.deploy.SimulatedDatabase.Connection;
import dev.topoxy.plugin.TopologyDescriptionStore;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** One plugin of each kind. They keep their descriptions in a {@link SimulatedDatabase}. */
final class SimulatedPlugins {

    private SimulatedPlugins() {}

    static final class BaseClassPlugin extends TopologyDescriptionStore {

        private final Connection connection;
        private final SimulatedFleet fleet;

        BaseClassPlugin(Connection connection, SimulatedFleet fleet) {
            super(() -> TimeUnit.NANOSECONDS.toMillis(fleet.nanoTime()), Runnable::run);
            this.connection = connection;
            this.fleet = fleet;
            configure(SimulatedDatabase.CONFIG);
            fleet.schedule(3_600, this::sweepHourly);
        }

        private void sweepHourly() {
            expireUnseenGroups();
            fleet.schedule(3_600, this::sweepHourly);
        }

        @Override
        protected CompletableFuture<Void> store(
                AuthorizableRequestContext context,
                String groupId,
                Uuid id,
                StreamsGroupTopologyDescription description) {
            return connection.writeRow(context.clientId(), id, description);
        }

        @Override
        protected CompletableFuture<StreamsGroupTopologyDescription> load(String groupId, Uuid id) {
            return connection.read(id);
        }

        @Override
        protected CompletableFuture<Boolean> has(String groupId, Uuid id) {
            return connection.readRow(id).thenApply(Objects::nonNull);
        }

        @Override
        protected CompletableFuture<Void> remove(String groupId) {
            return connection.deleteAll();
        }
    }

    static final class KipPlugin implements dev.topoxy.plugin.StreamsGroupTopologyDescriptionPlugin {

        private final Connection connection;
        private final SimulatedFleet fleet;
        private long nextRequest;

        KipPlugin(Connection connection, SimulatedFleet fleet) {
            this.connection = connection;
            this.fleet = fleet;
        }

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public boolean requiresTopologyPush(AuthorizableRequestContext context, String groupId, Uuid id) {
            boolean asks = !connection.hasRow(id) && fleet.second() >= nextRequest;
            nextRequest = asks ? fleet.second() + SimulatedDatabase.TIMEOUT_SECONDS + 1 : nextRequest;
            return asks;
        }

        @Override
        public CompletableFuture<Void> setTopology(
                AuthorizableRequestContext context,
                String groupId,
                Uuid id,
                StreamsGroupTopologyDescription description) {
            return connection.writeRow(context.clientId(), id, description);
        }

        @Override
        public CompletableFuture<StreamsGroupTopologyDescription> getTopology(
                AuthorizableRequestContext context, String groupId, Uuid id) {
            return connection.read(id);
        }

        @Override
        public CompletableFuture<Void> deleteTopology(AuthorizableRequestContext context, String groupId) {
            return connection.deleteAll();
        }

        @Override
        public void close() {}
    }

    static final class KafkaPlugin
            implements org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin {

        private final Connection connection;

        KafkaPlugin(Connection connection) {
            this.connection = connection;
        }

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public CompletableFuture<Void> setTopology(
                String groupId, int epoch, StreamsGroupTopologyDescription description) {
            return connection.writeRow(connection.lastClient, epoch, description);
        }

        @Override
        public CompletableFuture<StreamsGroupTopologyDescription> getTopology(String groupId, int epoch) {
            return connection.read(epoch);
        }

        @Override
        public CompletableFuture<Void> deleteTopology(String groupId) {
            return connection.deleteAll();
        }

        @Override
        public void close() {}
    }
}
