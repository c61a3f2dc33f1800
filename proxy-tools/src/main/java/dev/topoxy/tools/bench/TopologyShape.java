package dev.topoxy.tools.bench;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/** Ways in which a topology can grow. Each shape repeats one part until the topology has the wanted size. */
public enum TopologyShape {
    /** Subtopologies of five nodes that have nothing in common. */
    SEPARATE,
    /** Subtopologies that follow each other through repartition topics, each with a store. */
    PIPELINE,
    /** One path of processors, some of which have a store. */
    CHAIN,
    /** One source with many branches, each with a sink. */
    FAN_OUT,
    /** Many sources that are merged. */
    FAN_IN,
    /** One stream that is merged with one more topic before each of its stores. */
    JOINS,
    /** Branches that meet again, one pair after the other. */
    DIAMONDS,
    /** Many sources that are merged, and then read by many branches with a store. */
    HOURGLASS,
    /** A pipeline that writes its own input. */
    LOOP,
    /** Global stores beside one small subtopology. */
    GLOBAL_STORES;

    /**
     * Returns a topology of this shape.
     *
     * @param isNamed whether the operators have names. Otherwise, an edit renumbers all that follow it.
     * @param isEdited whether a filter follows the first source
     */
    public StreamsGroupTopologyDescription build(int nodes, boolean isNamed, boolean isEdited) {
        Builder all = new Builder(isNamed);
        Step first = all.source("input");
        if (isEdited) {
            first = all.add("EDIT-FILTER", Kind.PROCESSOR, "", first);
        }
        Step last = first;
        for (int part = 0; all.size < nodes; part++) {
            last = grow(all, first, last, part);
        }
        all.sink(this == LOOP ? "input" : "output", last);
        return all.description();
    }

    /** Adds one part, and returns the end of the main path. */
    private Step grow(Builder all, Step first, Step last, int part) {
        return switch (this) {
            case SEPARATE -> {
                all.sink("output-" + part, all.map(all.count(all.map(last))));
                all.endSubtopology();
                yield all.source("input-" + part);
            }
            case PIPELINE, LOOP -> {
                String topic = "app-" + all.name("AGGREGATE-STATE-STORE") + "-repartition";
                all.sink(topic, all.add("KEY-SELECT", Kind.PROCESSOR, "", all.map(last)));
                all.endSubtopology();
                yield all.count(all.source(topic));
            }
            case CHAIN -> all.count(all.map(all.map(all.map(last))));
            case FAN_OUT -> {
                all.sink("output-" + part, all.count(all.map(first)));
                yield last;
            }
            case FAN_IN -> {
                Step merge = part == 0 ? all.add("MERGE", Kind.PROCESSOR, "", last) : last;
                all.map(all.source("input-" + part)).successors.add(merge.name);
                yield merge;
            }
            case JOINS -> all.count(all.add("MERGE", Kind.PROCESSOR, "", last, all.map(all.source("input-" + part))));
            case DIAMONDS -> all.count(all.add("MERGE", Kind.PROCESSOR, "", all.map(last), all.map(last)));
            case HOURGLASS -> {
                Step merge = FAN_IN.grow(all, first, last, part);
                yield FAN_OUT.grow(all, merge, merge, part);
            }
            case GLOBAL_STORES -> {
                all.globalStore("table-" + part);
                yield last;
            }
        };
    }

    private enum Kind {
        SOURCE,
        PROCESSOR,
        SINK
    }

    /** A node whose successors are still being added. The resource is its topic or store, if it has one. */
    private record Step(String name, Kind kind, String resource, Set<String> successors) {
        Node node() {
            return switch (kind) {
                case SOURCE -> new Source(name, Set.of(resource), successors);
                case PROCESSOR -> new Processor(name, resource.isEmpty() ? Set.of() : Set.of(resource), successors);
                case SINK -> new Sink(name, Optional.of(resource), successors);
            };
        }
    }

    private static final class Builder {
        private final boolean isNamed;
        private final List<Subtopology> subtopologies = new ArrayList<>();
        private final List<GlobalStore> globalStores = new ArrayList<>();
        private final List<Step> steps = new ArrayList<>();
        private int names;
        private int size;

        Builder(boolean isNamed) {
            this.isNamed = isNamed;
        }

        String name(String operator) {
            if (!isNamed) {
                return "KSTREAM-%s-%010d".formatted(operator, names++);
            }
            return operator.startsWith("EDIT") ? "edit" : "step-" + names++;
        }

        Step add(String operator, Kind kind, String resource, Step... predecessors) {
            Step step = new Step(name(operator), kind, resource, new LinkedHashSet<>());
            for (Step predecessor : predecessors) {
                predecessor.successors.add(step.name);
            }
            steps.add(step);
            size++;
            return step;
        }

        Step source(String topic) {
            return add("SOURCE", Kind.SOURCE, topic);
        }

        Step map(Step predecessor) {
            return add("MAPVALUES", Kind.PROCESSOR, "", predecessor);
        }

        Step count(Step predecessor) {
            return add("AGGREGATE", Kind.PROCESSOR, name("AGGREGATE-STATE-STORE"), predecessor);
        }

        void sink(String topic, Step predecessor) {
            add("SINK", Kind.SINK, topic, predecessor);
        }

        void globalStore(String topic) {
            Processor processor = new Processor(name("TABLE"), Set.of(topic + "-store"), Set.of());
            globalStores.add(
                    new GlobalStore(new Source(name("SOURCE"), Set.of(topic), Set.of(processor.name())), processor));
            size += 2;
        }

        void endSubtopology() {
            subtopologies.add(new Subtopology(
                    String.valueOf(subtopologies.size()),
                    steps.stream().map(Step::node).toList()));
            steps.clear();
        }

        StreamsGroupTopologyDescription description() {
            endSubtopology();
            return new StreamsGroupTopologyDescription(subtopologies, globalStores);
        }
    }
}
