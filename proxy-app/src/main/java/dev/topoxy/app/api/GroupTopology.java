package dev.topoxy.app.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.topoxy.filters.description.store.DescriptionVersion;
import java.util.List;
import java.util.Set;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.jspecify.annotations.Nullable;

/** The API response with one version of a group's topology description: its subtopologies, nodes and global stores. */
record GroupTopology(@JsonUnwrapped GroupHistory.Version version, String group, Description topology) {

    record Description(List<Subtopology> subtopologies, List<GlobalStore> globalStores) {}

    record Subtopology(String id, List<Step> nodes) {}

    record GlobalStore(Step source, Step processor) {}

    sealed interface Step {}

    record SourceStep(String name, String type, Set<String> topics, Set<String> successors) implements Step {}

    record ProcessorStep(String name, String type, Set<String> stores, Set<String> successors) implements Step {}

    record SinkStep(
            String name,
            String type,
            @JsonInclude(Include.ALWAYS) @Nullable String topic,
            Set<String> successors) implements Step {}

    static GroupTopology of(String group, DescriptionVersion version, StreamsGroupTopologyDescription description) {
        List<Subtopology> subtopologies = description.subtopologies().stream()
                .map(each -> new Subtopology(
                        each.id(),
                        each.nodes().stream().map(GroupTopology::step).toList()))
                .toList();
        List<GlobalStore> globalStores = description.globalStores().stream()
                .map(each -> new GlobalStore(step(each.source()), step(each.processor())))
                .toList();
        return new GroupTopology(GroupHistory.Version.of(version), group, new Description(subtopologies, globalStores));
    }

    private static Step step(Node node) {
        if (node instanceof Source source) {
            return new SourceStep(node.name(), "source", source.topics(), node.successors());
        }
        return node instanceof Processor processor
                ? new ProcessorStep(node.name(), "processor", processor.stores(), node.successors())
                : new SinkStep(node.name(), "sink", ((Sink) node).topic().orElse(null), node.successors());
    }
}
