package com.example;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/** Converts a description to bytes and back. Each list is its size, followed by its elements. */
final class DescriptionFormat {

    private DescriptionFormat() {}

    static void write(DataOutput out, StreamsGroupTopologyDescription description) throws IOException {
        out.writeInt(description.subtopologies().size());
        for (Subtopology subtopology : description.subtopologies()) {
            out.writeUTF(subtopology.id());
            out.writeInt(subtopology.nodes().size());
            for (Node node : subtopology.nodes()) {
                writeNode(out, node);
            }
        }
        out.writeInt(description.globalStores().size());
        for (GlobalStore store : description.globalStores()) {
            writeNode(out, store.source());
            writeNode(out, store.processor());
        }
    }

    static StreamsGroupTopologyDescription read(DataInput in) throws IOException {
        List<Subtopology> subtopologies = new ArrayList<>();
        for (int i = in.readInt(); i > 0; i--) {
            String id = in.readUTF();
            List<Node> nodes = new ArrayList<>();
            for (int j = in.readInt(); j > 0; j--) {
                nodes.add(readNode(in));
            }
            subtopologies.add(new Subtopology(id, nodes));
        }
        List<GlobalStore> globalStores = new ArrayList<>();
        for (int i = in.readInt(); i > 0; i--) {
            globalStores.add(new GlobalStore((Source) readNode(in), (Processor) readNode(in)));
        }
        return new StreamsGroupTopologyDescription(subtopologies, globalStores);
    }

    private static void writeNode(DataOutput out, Node node) throws IOException {
        out.writeUTF(node.name());
        writeNames(out, node.successors());
        if (node instanceof Source source) {
            out.writeUTF("source");
            writeNames(out, source.topics());
        } else if (node instanceof Processor processor) {
            out.writeUTF("processor");
            writeNames(out, processor.stores());
        } else {
            out.writeUTF("sink");
            writeNames(out, ((Sink) node).topic().stream().toList());
        }
    }

    private static Node readNode(DataInput in) throws IOException {
        String name = in.readUTF();
        Set<String> successors = readNames(in);
        String kind = in.readUTF();
        return switch (kind) {
            case "source" -> new Source(name, readNames(in), successors);
            case "processor" -> new Processor(name, readNames(in), successors);
            case "sink" -> new Sink(name, readNames(in).stream().findFirst(), successors);
            default -> throw new IOException("The file has a node of the unknown kind " + kind);
        };
    }

    private static void writeNames(DataOutput out, Collection<String> names) throws IOException {
        out.writeInt(names.size());
        for (String name : names) {
            out.writeUTF(name);
        }
    }

    private static Set<String> readNames(DataInput in) throws IOException {
        Set<String> names = new LinkedHashSet<>();
        for (int i = in.readInt(); i > 0; i--) {
            names.add(in.readUTF());
        }
        return names;
    }
}
