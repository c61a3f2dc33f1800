package dev.topoxy.app.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.topoxy.app.drawing.DescribeText;
import dev.topoxy.app.drawing.Diagram;
import dev.topoxy.app.drawing.Drawing;
import dev.topoxy.app.drawing.PartialDiagram;
import dev.topoxy.app.drawing.TopologyDiagram;
import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.HttpException;
import dev.topoxy.app.http.Route;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.coordinator.version.DescriptionState;
import dev.topoxy.filters.coordinator.version.Group;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import dev.topoxy.monitor.view.Applications;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * API endpoints that list the clusters and their streams groups, and return the topology descriptions of a group in
 * several formats.
 *
 * @param shortages returns a message for each part of the proxy that has reached its memory limit
 * @param maxListBytes the most heap that the names of topics and state stores may take in one list of groups
 */
record GroupApi(ClusterLookup clusters, Drawings drawings, Supplier<List<String>> shortages, long maxListBytes) {

    private static final String GROUP = ClusterLookup.GROUP;
    private static final int MAX_PER_PAGE = 1_000;

    List<Route> routes() {
        return List.of(
                Route.get(ClusterLookup.PATH, request -> AdminResponse.json(clusterList(request))),
                Route.get(ClusterLookup.CLUSTER + "/groups", request -> AdminResponse.json(groups(request))),
                Route.get(
                        GROUP, request -> AdminResponse.json(GroupState.of(clusters.groups(request), group(request)))),
                Route.get(
                        GROUP + "/history", request -> AdminResponse.json(GroupHistory.of(clusters.document(request)))),
                Route.heavy(GROUP + "/topology", request -> topology(request, GroupApi::json)),
                Route.heavy(GROUP + "/topology.txt", request -> topology(request, GroupApi::text)),
                Route.heavy(GROUP + "/topology.svg", request -> diagram(request, this::svg)),
                Route.heavy(
                        GROUP + "/topology.dot",
                        request -> diagram(request, each -> Drawings.dot(each::diagram, each.group))),
                Route.heavy(
                        GROUP + "/topology.mmd", request -> diagram(request, each -> Drawings.mermaid(each::diagram))),
                Route.heavy(GROUP + "/partial-topology.svg", this::partialSvg),
                Route.get(
                        GROUP + "/partial-topology.dot",
                        request -> Drawings.dot(() -> partial(request), request.argument("group") + " (partial)")),
                Route.get(GROUP + "/partial-topology.mmd", request -> Drawings.mermaid(() -> partial(request))),
                Route.heavy(GROUP + "/drawing", this::drawing));
    }

    private ClusterList clusterList(AdminRequest request) {
        return new ClusterList(
                clusters.all(request).stream()
                        .map(Applications::groups)
                        .map(ClusterList.Item::of)
                        .toList(),
                shortages.get());
    }

    private GroupList groups(AdminRequest request) {
        GroupCatalog cluster = clusters.groups(request);
        int offset = request.number("offset", 0, 0, Integer.MAX_VALUE);
        int limit = request.number("limit", 100, 1, MAX_PER_PAGE);
        String search = request.parameter("search").orElse("").toLowerCase(Locale.ROOT);
        Optional<DescriptionState> state = request.parameter("state").map(GroupApi::state);
        TopicDirectory summaries = new TopicDirectory(clusters.applications(request));
        List<String> found = cluster.ids().stream()
                .filter(id ->
                        state.isEmpty() || cluster.lookUp(id).map(Group::state).equals(state))
                .filter(id -> summaries.matches(id, search))
                .toList();
        AtomicLong room = new AtomicLong(maxListBytes);
        List<GroupState> page = found.stream()
                .skip(offset)
                .limit(limit)
                .flatMap(id -> cluster.lookUp(id).stream())
                .map(group -> GroupState.of(cluster, group))
                .map(group -> fit(group, room))
                .toList();
        List<String> gaps = Stream.concat(shortages.get().stream(), cluster.conflicts().stream())
                .toList();
        return new GroupList(
                found.size(),
                offset,
                summaries.skipped(),
                page,
                gaps,
                cluster.outage().orElse(null),
                clusters.obstacles(request));
    }

    private static DescriptionState state(String word) {
        return Arrays.stream(DescriptionState.values())
                .filter(state -> JsonRecords.word(state).equals(word))
                .findFirst()
                .orElseThrow(() -> HttpException.badRequest("There is no such state. See /api/v1/openapi.json."));
    }

    /**
     * Omits a group's topic and state store names if they exceed the remaining bytes in {@code room}, so that one large
     * topology cannot make the whole list fail.
     */
    private static GroupState fit(GroupState group, AtomicLong room) {
        long bytes = HeapSize.of(group.description()) + HeapSize.of(group.partialTopology());
        if (bytes > room.get()) {
            return group.withoutNames();
        }
        room.addAndGet(-bytes);
        return group;
    }

    private Group group(AdminRequest request) {
        return clusters.groups(request)
                .lookUp(request.argument("group"))
                .orElseThrow(() -> HttpException.notFound("There is no such group."));
    }

    /**
     * The topology version that a request refers to. Its description is only read if the HTTP client has not cached the
     * response.
     *
     * @param observedOutputs the topics that the diagram shows in addition to those of the description
     */
    private record Requested(
            GroupCatalog cluster, String group, DescriptionVersion version, List<String> observedOutputs) {

        String tag() {
            byte[] names = String.join(",", observedOutputs).getBytes(StandardCharsets.UTF_8);
            return ClusterLookup.tag(version) + (observedOutputs.isEmpty() ? "" : "-" + UUID.nameUUIDFromBytes(names));
        }

        StreamsGroupTopologyDescription description() {
            return cluster.reader().description(version, 1);
        }

        Diagram diagram() {
            return TopologyDiagram.of(cluster.reader().runningDescription(version, 1), observedOutputs);
        }
    }

    private AdminResponse topology(AdminRequest request, Function<Requested, AdminResponse> format) {
        GroupDocument document = clusters.document(request);
        DescriptionVersion version = clusters.described(request, "version", document);
        Requested topology = new Requested(clusters.groups(request), document.groupId(), version, List.of());
        return format.apply(topology).version(topology.tag());
    }

    /** Like {@link #topology}, but adds the observed outputs if the request refers to the current version. */
    private AdminResponse diagram(AdminRequest request, Function<Requested, AdminResponse> format) {
        GroupCatalog cluster = clusters.groups(request);
        GroupDocument document = clusters.document(request);
        DescriptionVersion version = clusters.described(request, "version", document);
        List<String> observedOutputs = cluster.current(document).equals(Optional.of(version))
                ? new TopicDirectory(clusters.applications(request)).undescribedOutputs(document.groupId())
                : List.of();
        Requested topology = new Requested(cluster, document.groupId(), version, observedOutputs);
        return format.apply(topology).version(topology.tag());
    }

    private static AdminResponse json(Requested topology) {
        return AdminResponse.json(() -> GroupTopology.of(topology.group, topology.version, topology.description()));
    }

    private static AdminResponse text(Requested topology) {
        return AdminResponse.text(AdminResponse.TEXT, out -> DescribeText.write(topology.description(), out));
    }

    private AdminResponse svg(Requested topology) {
        return drawings.svg(topology::diagram, topology.group, "Topology of " + topology.group);
    }

    private AdminResponse partialSvg(AdminRequest request) {
        String id = request.argument("group");
        return drawings.svg(() -> partial(request), id, "Partial topology of " + id);
    }

    /** The API response with a diagram that shows no processors, and the reason why the processors are unknown. */
    record PartialDrawing(@JsonUnwrapped Drawing drawing, boolean partial, String reason) {}

    /**
     * Returns the topology diagram for the web page. If the request names no version and the running version has no
     * stored description, the diagram shows the partial topology: topics and subtopologies without processors.
     */
    private AdminResponse drawing(AdminRequest request) {
        GroupCatalog cluster = clusters.groups(request);
        String id = request.argument("group");
        if (request.parameter("version").isEmpty()
                && cluster.partialTopology(id).isPresent()
                && group(request).state() != DescriptionState.STORED) {
            return AdminResponse.json(
                    new PartialDrawing(drawings.of(partial(request), id), true, ClusterLookup.reason(group(request))));
        }
        return diagram(request, each -> AdminResponse.json(() -> drawings.of(each.diagram(), id)));
    }

    private Diagram partial(AdminRequest request) {
        String id = request.argument("group");
        return clusters.groups(request)
                .partialTopology(id)
                .map(topology -> PartialDiagram.of(
                        topology,
                        id,
                        new TopicDirectory(clusters.applications(request))
                                .of(id)
                                .possibleChangelogs()))
                .orElseThrow(() -> HttpException.notFound("There is no partial topology of this group."));
    }
}
