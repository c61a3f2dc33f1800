package dev.topoxy.filters.testkit;

import dev.topoxy.filters.topology.DescriptionCodec;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.processor.internals.StreamThread;
import org.apache.kafka.streams.processor.internals.TopologyDescriptionConverter;

/**
 * The requests that Kafka Streams creates for a topology, without a running application. They are created by the code of
 * the client.
 *
 * @param text the output of {@code Topology#describe()}
 * @param description the description that a member pushes
 * @param joined the topology in the request with which a member joins
 */
public record ClientTopology(
        String text, StreamsGroupTopologyDescription description, StreamsGroupHeartbeatRequestData.Topology joined) {

    /** Returns what an application with the default settings sends. */
    public static ClientTopology of(String applicationId, Topology topology) {
        return of(applicationId, topology, Map.of());
    }

    public static ClientTopology of(String applicationId, Topology topology, Map<String, String> settings) {
        String text = topology.describe().toString();
        Map<String, String> all = new HashMap<>(settings);
        all.put(StreamsConfig.APPLICATION_ID_CONFIG, applicationId);
        all.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "127.0.0.1:9092");
        StreamsConfig config = new StreamsConfig(all);
        try {
            Field field = Topology.class.getDeclaredField("internalTopologyBuilder");
            field.setAccessible(true);
            InternalTopologyBuilder builder = (InternalTopologyBuilder) field.get(topology);
            builder.rewriteTopology(config);
            // Only this adds the changelog topics.
            builder.buildTopology();
            Object subtopologies = method(
                            StreamThread.class,
                            "initBrokerTopology",
                            StreamsConfig.class,
                            InternalTopologyBuilder.class)
                    .invoke(null, config, builder);
            Class<?> heartbeats = Class.forName(
                    "org.apache.kafka.clients.consumer.internals.StreamsGroupHeartbeatRequestManager$HeartbeatState");
            @SuppressWarnings("unchecked")
            List<StreamsGroupHeartbeatRequestData.Subtopology> joined =
                    (List<StreamsGroupHeartbeatRequestData.Subtopology>)
                            method(heartbeats, "fromStreamsToHeartbeatRequest", Map.class)
                                    .invoke(null, subtopologies);
            return new ClientTopology(
                    text,
                    DescriptionCodec.decode(TopologyDescriptionConverter.toWire(
                            topology.describe(), builder::maybeDecorateInternalTopic)),
                    new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(joined));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The internals of Kafka Streams have changed", e);
        }
    }

    private static Method method(Class<?> type, String name, Class<?>... parameters) throws NoSuchMethodException {
        Method method = type.getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }
}
