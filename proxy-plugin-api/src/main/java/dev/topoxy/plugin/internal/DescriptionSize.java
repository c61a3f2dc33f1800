package dev.topoxy.plugin.internal;

import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;

/** Measures a topology description independently of a storage format. */
public final class DescriptionSize {

    private DescriptionSize() {}

    /** Returns the length of all names in UTF-8, which is the minimum that any storage format must contain. */
    public static long utf8Length(StreamsGroupTopologyDescription description) {
        Stream<String> local = description.subtopologies().stream()
                .flatMap(subtopology -> Stream.concat(
                        Stream.of(subtopology.id()),
                        subtopology.nodes().stream().flatMap(DescriptionSize::names)));
        Stream<String> global = description.globalStores().stream()
                .flatMap(store -> Stream.concat(names(store.source()), names(store.processor())));
        return Stream.concat(local, global)
                .mapToLong(name -> name.getBytes(StandardCharsets.UTF_8).length)
                .sum();
    }

    private static Stream<String> names(Node node) {
        Stream<String> common = Stream.concat(Stream.of(node.name()), node.successors().stream());
        if (node instanceof Source source) {
            return Stream.concat(common, source.topics().stream());
        }
        if (node instanceof Processor processor) {
            return Stream.concat(common, processor.stores().stream());
        }
        return node instanceof Sink sink ? Stream.concat(common, sink.topic().stream()) : common;
    }
}
