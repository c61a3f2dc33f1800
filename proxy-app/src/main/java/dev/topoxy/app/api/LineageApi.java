package dev.topoxy.app.api;

import dev.topoxy.app.drawing.Diagram;
import dev.topoxy.app.drawing.LineageDiagram;
import dev.topoxy.app.http.AccessControl;
import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.Route;
import dev.topoxy.app.json.Json;
import dev.topoxy.filters.application.Group;
import dev.topoxy.filters.application.GroupCatalog;
import dev.topoxy.filters.application.TopologySummary;
import dev.topoxy.filters.group.PartialTopology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * API endpoints for the connections between groups: readers and writers of a topic, users of a store, and the lineage
 * of all groups.
 */
final class LineageApi {

    private final GroupCatalogs clusters;
    private final Drawings drawings;

    LineageApi(GroupCatalogs clusters, Drawings drawings) {
        this.clusters = clusters;
        this.drawings = drawings;
    }

    List<Route> routes() {
        List<Route> routes = new ArrayList<>(List.of(
                Route.get(
                        GroupApi.CLUSTER + "/topics/{topic}",
                        AccessControl.Access.DATA,
                        (request, arguments) -> topic(request, clusters.cluster(arguments.get(0)), arguments.get(1))),
                Route.get(
                        GroupApi.CLUSTER + "/stores/{store}",
                        AccessControl.Access.DATA,
                        (request, arguments) -> store(request, clusters.cluster(arguments.get(0)), arguments.get(1))),
                Route.get(
                        GroupApi.CLUSTER + "/lineage",
                        AccessControl.Access.DATA,
                        (request, arguments) -> lineage(request, clusters.cluster(arguments.get(0)))),
                Route.heavy(GroupApi.CLUSTER + "/lineage/drawing", (request, arguments) -> {
                    GroupCatalog cluster = clusters.cluster(arguments.get(0));
                    return drawings.response(() -> diagram(request, cluster), "", request.memory());
                })));
        for (DiagramFormat format : DiagramFormat.values()) {
            routes.add(Route.get(
                    GroupApi.CLUSTER + "/lineage" + format.extension(),
                    AccessControl.Access.DATA,
                    (request, arguments) -> {
                        GroupCatalog cluster = clusters.cluster(arguments.get(0));
                        return format.of(() -> diagram(request, cluster), "Lineage");
                    }));
        }
        return routes;
    }

    private static AdminResponse topic(AdminRequest request, GroupCatalog cluster, String topic) {
        List<String> readers = new ArrayList<>();
        List<String> writers = new ArrayList<>();
        List<String> internal = new ArrayList<>();
        SummaryReader summaries = new SummaryReader(cluster);
        for (String id : cluster.ids(request.memory())) {
            Optional<TopologySummary> known = summaries.read(id, summary -> {
                addIf(summary.reads().contains(topic), id, readers);
                addIf(summary.writes().contains(topic), id, writers);
                addIf(summary.internal().contains(topic), id, internal);
                return summary;
            });
            if (known.isEmpty()) {
                partial(cluster, id)
                        .ifPresent(topology -> addIf(topology.sourceTopics().contains(topic), id, readers));
            }
        }
        return AdminResponse.json(Json.object()
                .with("topic", topic)
                .with("readers", readers)
                .with("writers", writers)
                .with("internalTo", internal)
                .with("skipped", summaries.skipped()));
    }

    private static void addIf(boolean used, String id, List<String> users) {
        if (used) {
            users.add(id);
        }
    }

    private static AdminResponse store(AdminRequest request, GroupCatalog cluster, String store) {
        SummaryReader summaries = new SummaryReader(cluster);
        List<String> users = cluster.ids(request.memory()).stream()
                .filter(id -> summaries
                        .read(id, summary -> summary.stores().contains(store))
                        .orElse(false))
                .toList();
        return AdminResponse.json(
                Json.object().with("store", store).with("users", users).with("skipped", summaries.skipped()));
    }

    private static AdminResponse lineage(AdminRequest request, GroupCatalog cluster) {
        SummaryReader summaries = new SummaryReader(cluster);
        return AdminResponse.json(Json.object()
                .with(
                        "applications",
                        cluster.ids(request.memory()).stream().flatMap(id -> topics(cluster, id, summaries)))
                .with("skipped", (Supplier<Integer>) summaries::skipped));
    }

    /** Returns the topics of an application. If its description is unknown, the topics that it writes are absent. */
    private static Stream<Json.Members> topics(GroupCatalog cluster, String id, SummaryReader summaries) {
        Optional<Json.Members> described = summaries.read(
                id, summary -> Json.object().with("reads", summary.reads()).with("writes", summary.writes()));
        Optional<Json.Members> known = described.or(() ->
                partial(cluster, id).map(topology -> Json.object().with("reads", topology.sourceTopics())));
        return known.stream().map(topics -> Json.object().with("group", id).withAll(topics));
    }

    private static Optional<PartialTopology> partial(GroupCatalog cluster, String id) {
        return cluster.group(id).flatMap(Group::partialTopology);
    }

    /**
     * Returns the lineage diagram. An application whose description cannot be read is drawn by its partial topology, or
     * omitted.
     */
    private static Diagram diagram(AdminRequest request, GroupCatalog cluster) {
        LineageDiagram diagram = new LineageDiagram(request.memory()::acquire);
        SummaryReader summaries = new SummaryReader(cluster);
        for (String id : cluster.ids(request.memory())) {
            Optional<TopologySummary> drawn = summaries.read(id, summary -> {
                diagram.add(id, summary);
                return summary;
            });
            if (drawn.isEmpty()) {
                partial(cluster, id).ifPresent(topology -> diagram.add(id, topology));
            }
        }
        return diagram.diagram();
    }
}
