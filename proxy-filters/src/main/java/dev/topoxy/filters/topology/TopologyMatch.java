package dev.topoxy.filters.topology;

import dev.topoxy.core.log.LogText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/**
 * The result of checking whether a topology description that a user has published belongs to the version that is
 * running. The description is compared with the subtopologies and topics that the application's traffic shows.
 *
 * <p>Both lists contain clauses for messages, such as "it lacks store 'totals'". In them, "it" is the description, and
 * names are escaped.
 *
 * @param conflicts differences that prove that a different version is running
 * @param doubts differences that are unusual but possible if the described version is running, such as a store without
 *     a changelog topic
 */
public record TopologyMatch(List<String> conflicts, List<String> doubts) {

    public TopologyMatch {
        conflicts = List.copyOf(conflicts);
        doubts = List.copyOf(doubts);
    }

    /** Compares a description with the topics of an application. Evaluates the description's topic patterns. */
    public static TopologyMatch of(
            String applicationId, StreamsGroupTopologyDescription description, PartialTopology running) {
        List<String> conflicts = new ArrayList<>();
        Set<String> ids = new HashSet<>();
        for (Subtopology described : description.subtopologies()) {
            ids.add(described.id());
            compareSources(described, running.subtopology(described.id()), conflicts);
        }
        running.subtopologies().stream()
                .filter(each -> !ids.contains(each.id()))
                .forEach(each -> conflicts.add("it lacks subtopology " + LogText.escapeName(each.id())));
        Set<String> stores = TopologyNames.stores(description.subtopologies());
        missing(running.loggedStores(applicationId), stores).forEach(name -> conflicts.add("it lacks store " + name));
        return new TopologyMatch(conflicts, doubts(applicationId, description, running));
    }

    private static void compareSources(
            Subtopology described, Optional<PartialTopology.Subtopology> running, List<String> conflicts) {
        String subtopology = "subtopology " + LogText.escapeName(described.id());
        Set<String> sources = TopologyNames.sourceTopics(List.of(described));
        List<String> named = sources.stream()
                .filter(topic -> TopicPatterns.regexOf(topic).isEmpty())
                .toList();
        if (running.isEmpty()) {
            // A subtopology has no tasks while its pattern matches no topic.
            if (!named.isEmpty()) {
                conflicts.add("the application has no " + subtopology);
            }
            return;
        }
        Set<String> read = new TreeSet<>(running.get().sourceTopics());
        read.addAll(running.get().repartitionSources());
        missing(named, read)
                .forEach(name -> conflicts.add("the application does not read " + name + " in " + subtopology));
        if (described.nodes().stream().noneMatch(TopologyNames::isPatternSource)) {
            read.removeIf(topic -> sources.stream().anyMatch(source -> TopicPatterns.matches(source, topic)));
            missing(read, sources).forEach(name -> conflicts.add("it does not read " + name + " in " + subtopology));
        }
    }

    private static List<String> doubts(
            String applicationId, StreamsGroupTopologyDescription description, PartialTopology running) {
        List<String> doubts = new ArrayList<>();
        if (running.changelogsComplete()) {
            List<String> usuallyLogged = description.subtopologies().stream()
                    .filter(each -> running.subtopology(each.id()).isPresent())
                    .flatMap(TopologyMatch::usuallyLoggedStores)
                    .toList();
            missing(usuallyLogged, Set.copyOf(running.stores(applicationId)))
                    .forEach(name -> doubts.add("the application has no changelog topic for store " + name));
        }
        if (TopologyNames.allNodes(description).noneMatch(TopologyNames::isDynamicSink)) {
            missing(running.outputs(), TopologyNames.sinkTopics(description.subtopologies()))
                    .forEach(name -> doubts.add("it does not write " + name));
        }
        missing(running.globalTopics(), TopologyNames.allSourceTopics(description))
                .forEach(name -> doubts.add("it has no global store for " + name));
        return doubts;
    }

    /**
     * Returns the stores that normally have a changelog topic of their own. Omits the stores of source tables, because
     * {@code topology.optimization} makes them use their input topic as the changelog.
     */
    private static Stream<String> usuallyLoggedStores(Subtopology subtopology) {
        Set<String> stores = new TreeSet<>(TopologyNames.stores(List.of(subtopology)));
        stores.removeAll(TopologyNames.tableInputs(List.of(subtopology)).keySet());
        return stores.stream();
    }

    /**
     * Returns a clause that names a source or sink that appears in client metrics but not in the description, if any.
     */
    public static Optional<String> missingNode(
            StreamsGroupTopologyDescription description, Collection<String> reported) {
        Set<String> nodes = TopologyNames.allNodes(description).map(Node::name).collect(Collectors.toSet());
        return missing(reported, nodes).findFirst().map(name -> "it lacks the step " + name + ", which clients report");
    }

    /**
     * Returns a clause if the application has only been seen to write other topics than the outputs of a description. One
     * further topic may be a dead-letter topic, but then the application would sooner or later also write an output.
     */
    public static Optional<String> otherOutputs(
            String applicationId, StreamsGroupTopologyDescription description, Collection<String> written) {
        List<String> outputs = InternalTopics.of(applicationId, description)
                .excludeFrom(TopologyNames.sinkTopics(description.subtopologies()));
        if (outputs.isEmpty()
                || !Collections.disjoint(written, Set.copyOf(outputs))
                || TopologyNames.allNodes(description).anyMatch(TopologyNames::isDynamicSink)) {
            return Optional.empty();
        }
        return written.stream()
                .findFirst()
                .map(topic -> "the application writes " + LogText.quoted(topic) + ", and has not been seen to write "
                        + LogText.quoted(outputs.get(0)));
    }

    private static Stream<String> missing(Collection<String> names, Set<String> from) {
        return names.stream().filter(name -> !from.contains(name)).map(LogText::quoted);
    }

    /** Returns a description whose patterns are replaced by the topics that they match in the running application. */
    public static StreamsGroupTopologyDescription withMatchedTopics(
            StreamsGroupTopologyDescription description, PartialTopology running) {
        List<String> inputs = running.sourceTopics();
        List<Subtopology> subtopologies = description.subtopologies().stream()
                .map(each -> new Subtopology(
                        each.id(),
                        each.nodes().stream()
                                .map(node -> node instanceof Source source ? withMatchedTopics(source, inputs) : node)
                                .toList()))
                .toList();
        return new StreamsGroupTopologyDescription(subtopologies, description.globalStores());
    }

    private static Node withMatchedTopics(Source source, List<String> inputs) {
        Set<String> topics = new TreeSet<>();
        for (String name : source.topics()) {
            if (TopicPatterns.regexOf(name).isEmpty()) {
                topics.add(name);
            } else {
                inputs.stream()
                        .filter(input -> TopicPatterns.matches(name, input))
                        .forEach(topics::add);
            }
        }
        return new Source(source.name(), topics, source.successors());
    }
}
