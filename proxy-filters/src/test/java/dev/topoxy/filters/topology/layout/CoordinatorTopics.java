package dev.topoxy.filters.topology.layout;

import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.utils.Time;
import org.slf4j.helpers.NOPLogger;

/** Calls the group coordinator's {@code InternalTopicManager}, which is no public API, by reflection. */
final class CoordinatorTopics {

    private static final Class<?> MANAGER = type("group.streams.topics.InternalTopicManager");
    private static final Class<?> TOPOLOGY = type("group.streams.StreamsTopology");
    private static final Class<?> IMAGE = type("common.runtime.CoordinatorMetadataImage");
    private static final Class<?> TOPIC = type("common.runtime.CoordinatorMetadataImage$TopicMetadata");

    /** A subtopology as the coordinator has configured it. The maps have the partitions of each topic. */
    record Subtopology(
            int tasks, Set<String> inputs, Map<String, Integer> repartitionSources, Map<String, Integer> changelogs) {}

    private CoordinatorTopics() {}

    /** Returns the subtopologies by id, or empty if the coordinator refuses the topics. */
    static Optional<Map<String, Subtopology>> configure(Topology joined, Map<String, Integer> topics) {
        // The coordinator only looks topics up by name, and only reads their partition counts.
        Object image = answering(
                IMAGE,
                arguments -> Optional.ofNullable(topics.get((String) arguments[0]))
                        .map(count -> answering(TOPIC, none -> count)));
        Object topology = call(TOPOLOGY, "fromHeartbeatRequest", joined);
        Object configured = call(
                MANAGER, "configureTopics", NOPLogger.NOP_LOGGER, "group", "member", 0L, topology, image, Time.SYSTEM);
        return ((Optional<?>) call(configured, "subtopologies"))
                .map(all -> byName(all, CoordinatorTopics::subtopology));
    }

    private static Subtopology subtopology(Object configured) {
        Function<Object, Integer> size = topic -> (Integer) call(topic, "numberOfPartitions");
        return new Subtopology(
                (Integer) call(configured, "numberOfTasks"),
                ((Set<?>) call(configured, "sourceTopics"))
                        .stream().map(String.class::cast).collect(Collectors.toSet()),
                byName(call(configured, "repartitionSourceTopics"), size),
                byName(call(configured, "stateChangelogTopics"), size));
    }

    private static <T> Map<String, T> byName(Object map, Function<Object, T> convert) {
        Map<String, T> converted = new HashMap<>();
        ((Map<?, ?>) map).forEach((name, value) -> converted.put((String) name, convert.apply(value)));
        return converted;
    }

    private static Object answering(Class<?> type, Function<Object[], Object> answer) {
        return Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> answer.apply(arguments));
    }

    /** Calls a method of an object, or a static method of a class. */
    private static Object call(Object target, String name, Object... arguments) {
        Class<?> type = target instanceof Class<?> itself ? itself : target.getClass();
        try {
            return Arrays.stream(type.getMethods())
                    .filter(method -> method.getName().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new NoSuchMethodException(name))
                    .invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The internals of the group coordinator have changed", e);
        }
    }

    private static Class<?> type(String name) {
        try {
            return Class.forName("org.apache.kafka.coordinator." + name);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("The internals of the group coordinator have changed", e);
        }
    }
}
