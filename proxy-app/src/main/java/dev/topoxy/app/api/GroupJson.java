package dev.topoxy.app.api;

import dev.topoxy.app.json.Json;
import dev.topoxy.filters.application.Group;
import dev.topoxy.filters.application.TopologySummary;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.RejectedVersion;
import dev.topoxy.filters.group.PartialTopology;
import dev.topoxy.filters.topology.diff.Consequence;
import dev.topoxy.filters.topology.diff.NameChanges;
import dev.topoxy.filters.topology.diff.NodeChanges;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeRef;
import dev.topoxy.filters.topology.diff.Rejection;
import dev.topoxy.filters.topology.diff.ResourceChanges;
import dev.topoxy.filters.topology.diff.SubtopologyDiff;
import dev.topoxy.filters.topology.diff.TopologyDiff;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;

/** Converts groups, descriptions and diffs to the JSON format of the API. */
final class GroupJson {

    private GroupJson() {}

    /**
     * Returns a group.
     *
     * @param description additional members
     */
    static Json.Members group(Group group, Json.Members description) {
        return Json.object()
                .with("group", group.id())
                .with("state", word(group.state()))
                .with("reason", group.reason())
                .with("topologyDescriptionId", group.topologyDescriptionId())
                .with("topologyEpoch", group.topologyEpoch())
                .with("firstSeen", group.firstSeen())
                .with("lastSeen", group.lastSeen())
                .with("members", group.members())
                .withAll(description);
    }

    /** Returns the properties of a description that lists show. */
    static Json.Members sizes(TopologySummary summary) {
        return Json.object()
                .with("bytes", summary.bytes())
                .with("storedAt", summary.storedAt())
                .with("versions", summary.versions())
                .with("subtopologies", summary.subtopologies())
                .with("nodes", summary.nodes());
    }

    static Json.Members summary(TopologySummary summary) {
        return sizes(summary)
                .with("reads", summary.reads())
                .with("writes", summary.writes())
                .with("internalTopics", summary.internal())
                .with("stores", summary.stores());
    }

    static Json.Members partialTopology(PartialTopology topology) {
        return Json.object()
                .with(
                        "subtopologies",
                        topology.subtopologies().stream()
                                .map(subtopology -> Json.object()
                                        .with("id", subtopology.id())
                                        .with("sourceTopics", subtopology.sourceTopics())
                                        .with("sourcePatterns", subtopology.sourcePatterns())
                                        .with("repartitionSources", subtopology.repartitionSources())
                                        .with("repartitionSinks", subtopology.repartitionSinks())
                                        .with("changelogs", subtopology.changelogs()))
                                .toList());
    }

    static Json.Members version(DescriptionVersion version) {
        return Json.object()
                .with("topologyDescriptionId", version.id().toString())
                .with("topologyEpoch", version.topologyEpoch())
                .with("storedAt", version.storedAt())
                .with("memberId", version.memberId())
                .with("clientId", version.clientId())
                .with("principal", version.principal())
                .with("digest", version.digest());
    }

    static Json.Members rejected(RejectedVersion rejection, GroupDocument document) {
        return Json.object()
                .with("version", version(rejection.version()))
                .with("reason", rejection.reason())
                .with("running", document.runningAt(rejection).map(running -> GroupCatalogs.number(document, running)));
    }

    static Json.Members description(StreamsGroupTopologyDescription description) {
        return Json.object()
                .with(
                        "subtopologies",
                        description.subtopologies().stream()
                                .map(subtopology -> Json.object()
                                        .with("id", subtopology.id())
                                        .with(
                                                "nodes",
                                                subtopology.nodes().stream().map(GroupJson::node))))
                .with(
                        "globalStores",
                        description.globalStores().stream()
                                .map(store -> Json.object()
                                        .with("source", node(store.source()))
                                        .with("processor", node(store.processor()))));
    }

    private static Json.Members node(Node node) {
        Json.Members json = Json.object().with("name", node.name());
        if (node instanceof Source source) {
            json.with("type", "source").with("topics", source.topics());
        } else if (node instanceof Processor processor) {
            json.with("type", "processor").with("stores", processor.stores());
        } else if (node instanceof Sink sink) {
            json.with("type", "sink").with("topic", sink.topic().orElse(null));
        }
        return json.with("successors", node.successors());
    }

    static Json.Members diff(String applicationId, TopologyDiff diff, DescriptionVersion from, DescriptionVersion to) {
        return Json.object()
                .with("from", version(from))
                .with("to", version(to))
                .with("same", diff.isEmpty())
                .with(
                        "consequences",
                        diff.consequences().stream().map(Consequence::sentence).toList())
                .with(
                        "consequenceDetails",
                        diff.consequences().stream().map(GroupJson::consequence).toList())
                .with(
                        "rejection",
                        Rejection.of(applicationId, diff.consequences()).map(GroupJson::rejection))
                .with(
                        "subtopologies",
                        diff.subtopologies().stream()
                                .filter(subtopology -> !subtopology.isEmpty())
                                .map(GroupJson::subtopology)
                                .toList())
                .with("resources", resources(diff.resources()))
                .with("globalStores", names(diff.globalStores()))
                .with("text", diff.toString());
    }

    static Json.Members consequence(Consequence consequence) {
        return Json.object()
                .with("severity", consequence.severity().level())
                .with("title", consequence.title())
                .with("text", consequence.text())
                .with("storesLosingState", consequence.storesLosingState())
                .with("topics", consequence.topics());
    }

    static Json.Members rejection(Rejection rejection) {
        return Json.object()
                .with("cause", rejection.cause())
                .with("fix", rejection.fix())
                .with("items", rejection.items());
    }

    private static Json.Members subtopology(SubtopologyDiff subtopology) {
        NodeChanges nodes = subtopology.nodes();
        return Json.object()
                .with("before", subtopology.before())
                .with("after", subtopology.after())
                .with("added", refs(nodes.added()))
                .with("removed", refs(nodes.removed()))
                .with(
                        "changed",
                        nodes.changed().stream().map(change -> change.after()).toList())
                .with(
                        "moved",
                        nodes.moved().stream()
                                .map(move -> Json.object()
                                        .with("before", move.before())
                                        .with("after", move.after()))
                                .toList());
    }

    private static List<String> refs(List<NodeRef> nodes) {
        return nodes.stream().map(NodeRef::name).toList();
    }

    private static Json.Members resources(ResourceChanges resources) {
        return Json.object()
                .with("stores", names(resources.stores()))
                .with("sourceTopics", names(resources.sourceTopics()))
                .with("sinkTopics", names(resources.sinkTopics()))
                .with("internalTopics", names(resources.internalTopics()));
    }

    private static Json.Members names(NameChanges names) {
        return Json.object()
                .with("added", List.copyOf(names.added()))
                .with("removed", List.copyOf(names.removed()))
                .with(
                        "renamed",
                        names.renamed().stream()
                                .map(name -> Json.object()
                                        .with("before", name.before())
                                        .with("after", name.after()))
                                .toList());
    }

    /** Returns the name that the API uses for an enum constant. */
    static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
