package dev.topoxy.app.api;

import dev.topoxy.app.drawing.DescribeText;
import dev.topoxy.app.drawing.TopologyDiagram;
import dev.topoxy.app.http.AccessControl;
import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.BadRequestException;
import dev.topoxy.app.http.NotFoundException;
import dev.topoxy.app.http.Route;
import dev.topoxy.app.http.Router;
import dev.topoxy.app.json.Json;
import dev.topoxy.core.limit.HeapReservation;
import dev.topoxy.core.limit.HeapShareFullException;
import dev.topoxy.filters.application.DescriptionState;
import dev.topoxy.filters.application.Group;
import dev.topoxy.filters.application.GroupCatalog;
import dev.topoxy.filters.application.NotAvailableException;
import dev.topoxy.filters.application.TopologySummary;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.group.PartialTopology;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/** API endpoints for clusters, their groups, and the descriptions of each group. */
final class GroupApi {

    static final String CLUSTERS = "/api/v1/clusters";
    static final String CLUSTER = CLUSTERS + "/{cluster}";
    static final String GROUP = CLUSTER + "/groups/{group}";

    private static final int MAX_PER_PAGE = 1_000;

    private final GroupCatalogs clusters;
    private final Drawings drawings;

    GroupApi(GroupCatalogs clusters, Drawings drawings) {
        this.clusters = clusters;
        this.drawings = drawings;
    }

    /** Returns all API routes for topologies. */
    static List<Route> all(List<GroupCatalog> clusters, Drawings drawings) {
        GroupCatalogs catalogs = new GroupCatalogs(clusters);
        List<Route> all = new ArrayList<>(new GroupApi(catalogs, drawings).routes());
        all.addAll(new DiffApi(catalogs, drawings).routes());
        all.addAll(new LineageApi(catalogs, drawings).routes());
        all.addAll(new SearchApi(catalogs).routes());
        return all;
    }

    private List<Route> routes() {
        List<Route> routes = new ArrayList<>(List.of(
                Route.get(CLUSTERS, AccessControl.Access.DATA, (request, arguments) -> clusters()),
                Route.get(
                        CLUSTER + "/groups",
                        AccessControl.Access.DATA,
                        (request, arguments) -> groups(request, clusters.cluster(arguments.get(0)))),
                Route.get(
                        GROUP,
                        AccessControl.Access.DATA,
                        (request, arguments) -> group(request, clusters.cluster(arguments.get(0)), arguments.get(1))),
                Route.get(
                        GROUP + "/history",
                        AccessControl.Access.DATA,
                        (request, arguments) ->
                                history(GroupCatalogs.document(clusters.cluster(arguments.get(0)), arguments.get(1)))),
                Route.get(
                        GROUP + "/topology",
                        AccessControl.Access.DATA,
                        topology((version, description) -> AdminResponse.ok(
                                AdminResponse.JSON,
                                out -> Json.write(
                                        GroupJson.version(version.version)
                                                .with("group", version.group)
                                                .with("topology", GroupJson.description(description.get())),
                                        out)))),
                Route.get(
                        GROUP + "/topology.txt",
                        AccessControl.Access.DATA,
                        topology((version, description) -> AdminResponse.ok(
                                AdminResponse.TEXT, out -> DescribeText.write(description.get(), out)))),
                Route.heavy(
                        GROUP + "/drawing",
                        (request, arguments) ->
                                drawing(request, clusters.cluster(arguments.get(0)), arguments.get(1)))));
        for (DiagramFormat format : DiagramFormat.values()) {
            routes.add(Route.get(
                    GROUP + "/topology" + format.extension(),
                    AccessControl.Access.DATA,
                    topology((version, description) -> format.of(
                            () -> TopologyDiagram.of(description.get(), version.memory::acquire), version.group))));
            routes.add(Route.get(
                    GROUP + "/partial-topology" + format.extension(),
                    AccessControl.Access.DATA,
                    (request, arguments) ->
                            partialTopology(format, request, clusters.cluster(arguments.get(0)), arguments.get(1))));
        }
        return routes;
    }

    /** The group and version that a request for a topology refers to. */
    private record Requested(String group, DescriptionVersion version, HeapReservation memory) {}

    /** Creates a response. Calls the supplier only if the description is needed. */
    @FunctionalInterface
    private interface Renderer {
        AdminResponse render(Requested version, Supplier<StreamsGroupTopologyDescription> description);
    }

    private Route.Endpoint topology(Renderer renderer) {
        return (request, arguments) -> {
            GroupCatalog cluster = clusters.cluster(arguments.get(0));
            GroupDocument document = GroupCatalogs.document(cluster, arguments.get(1));
            DescriptionVersion version =
                    GroupCatalogs.version(cluster, document, request.parameter("version"), document.current());
            return renderer.render(
                            new Requested(document.groupId(), version, request.memory()),
                            () -> cluster.description(version, request.memory()))
                    .version(GroupCatalogs.tag(version));
        };
    }

    /** Returns the drawing of a description, or of the partial topology if no description is stored. */
    private AdminResponse drawing(AdminRequest request, GroupCatalog cluster, String id) {
        HeapReservation memory = request.memory();
        Optional<PartialTopology> partial = cluster.group(id).flatMap(Group::partialTopology);
        if (partial.isPresent() && cluster.document(id).isEmpty()) {
            return drawings.partial(
                    TopologyDiagram.of(partial.get(), id, memory::acquire),
                    id,
                    GroupCatalogs.reason(GroupCatalogs.group(cluster, id)),
                    memory);
        }
        GroupDocument document = GroupCatalogs.document(cluster, id);
        DescriptionVersion version =
                GroupCatalogs.version(cluster, document, request.parameter("version"), document.current());
        return drawings.response(
                        () -> TopologyDiagram.of(cluster.description(version, memory), memory::acquire), id, memory)
                .version(GroupCatalogs.tag(version));
    }

    private AdminResponse clusters() {
        return AdminResponse.json(Json.object()
                .with(
                        "clusters",
                        clusters.all().stream()
                                .map(cluster -> {
                                    Map<DescriptionState, Integer> counts = cluster.counts();
                                    Json.Members states = Json.object();
                                    Arrays.stream(DescriptionState.values())
                                            .forEach(state ->
                                                    states.with(GroupJson.word(state), counts.getOrDefault(state, 0)));
                                    return Json.object()
                                            .with("cluster", cluster.cluster())
                                            .with("loaded", cluster.isLoaded())
                                            .with("showsDescriptions", cluster.hasHistory())
                                            .with("groups", states);
                                })
                                .toList()));
    }

    private static AdminResponse groups(AdminRequest request, GroupCatalog cluster) {
        int offset = request.number("offset", 0, 0, Integer.MAX_VALUE);
        int limit = request.number("limit", 100, 1, MAX_PER_PAGE);
        String search = request.parameter("search").orElse("").toLowerCase(Locale.ROOT);
        Optional<String> state = request.parameter("state");
        if (state.isPresent()
                && Arrays.stream(DescriptionState.values())
                        .noneMatch(each -> GroupJson.word(each).equals(state.get()))) {
            throw new BadRequestException("There is no such state. See /api/v1/openapi.json.");
        }
        SummaryReader summaries = new SummaryReader(cluster);
        List<String> page = new ArrayList<>();
        int total = 0;
        for (String id : cluster.ids(request.memory())) {
            if (isInState(cluster, id, state) && summaries.matches(id, search)) {
                if (total >= offset && page.size() < limit) {
                    page.add(id);
                }
                total++;
            }
        }
        return AdminResponse.json(Json.object()
                .with("total", total)
                .with("offset", offset)
                .with("skipped", summaries.skipped())
                .with(
                        "groups",
                        page.stream()
                                .flatMap(id -> cluster.group(id).stream())
                                .map(group -> GroupJson.group(group, description(cluster, group, GroupJson::sizes)))));
    }

    private static boolean isInState(GroupCatalog cluster, String id, Optional<String> state) {
        return state.isEmpty()
                || cluster.group(id)
                        .filter(group -> GroupJson.word(group.state()).equals(state.get()))
                        .isPresent();
    }

    private static AdminResponse group(AdminRequest request, GroupCatalog cluster, String id) {
        Group group = GroupCatalogs.group(cluster, id);
        Json.Members description = description(cluster, group, summary -> {
            request.memory().acquire(summary.heapBytes());
            return GroupJson.summary(summary);
        });
        return AdminResponse.json(GroupJson.group(group, description)
                .with(
                        "topologyChanges",
                        GroupJson.word(cluster.allowedChanges(id)).replace('_', '-'))
                .with("partialTopology", group.partialTopology().map(GroupJson::partialTopology)));
    }

    /**
     * Returns the member {@code description}, or {@code problem} with the reason if a stored description cannot be
     * read.
     */
    private static Json.Members description(
            GroupCatalog cluster, Group group, Function<TopologySummary, Json.Members> toJson) {
        try {
            return Json.object().with("description", cluster.withSummary(group.id(), toJson));
        } catch (NotAvailableException e) {
            return Json.object().with("problem", e.getMessage());
        } catch (HeapShareFullException e) {
            return Json.object().with("problem", Router.detail(e));
        }
    }

    private static AdminResponse history(GroupDocument document) {
        return AdminResponse.json(Json.object()
                .with("group", document.groupId())
                .with("versions", document.versions().stream().map(GroupJson::version))
                .with(
                        "rejected",
                        document.rejected().stream().map(rejection -> GroupJson.rejected(rejection, document))));
    }

    private static AdminResponse partialTopology(
            DiagramFormat format, AdminRequest request, GroupCatalog cluster, String id) {
        PartialTopology topology = cluster.group(id)
                .flatMap(Group::partialTopology)
                .orElseThrow(() -> new NotFoundException("There is no partial topology of this group."));
        return format.of(() -> TopologyDiagram.of(topology, id, request.memory()::acquire), id + " (partial)");
    }
}
