package dev.topoxy.app.api;

import dev.topoxy.app.drawing.Diagram;
import dev.topoxy.app.drawing.DiffDiagram;
import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.BadRequestException;
import dev.topoxy.app.http.Route;
import dev.topoxy.app.json.Json;
import dev.topoxy.core.limit.HeapReservation;
import dev.topoxy.filters.application.GroupCatalog;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.topology.diff.TopologyDiff;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/** API endpoints that compare two descriptions, of one group or of two groups. */
final class DiffApi {

    private final GroupCatalogs clusters;
    private final Drawings drawings;

    DiffApi(GroupCatalogs clusters, Drawings drawings) {
        this.clusters = clusters;
        this.drawings = drawings;
    }

    /**
     * A comparison needs about as much memory as both descriptions together. Its text may need the same amount again.
     */
    private static final int COPIES = 2;

    /**
     * Two versions to compare.
     *
     * @param applicationId group of the later version
     * @param sameGroup whether both versions belong to one group; differences between groups have no consequences,
     *     because each group has separate state and internal topics
     */
    private record Pair(
            String applicationId,
            boolean sameGroup,
            DescriptionVersion from,
            DescriptionVersion to,
            GroupCatalog cluster,
            HeapReservation memory) {

        Compared compare() {
            StreamsGroupTopologyDescription before = cluster.description(from, memory);
            StreamsGroupTopologyDescription after = cluster.description(to, memory);
            memory.acquire(COPIES * memory.bytes());
            TopologyDiff diff = TopologyDiff.between(applicationId, before, after);
            TopologyDiff differences = sameGroup
                    ? diff
                    : new TopologyDiff(
                            diff.subtopologies(), diff.globalNodes(), diff.globalStores(), diff.resources(), List.of());
            return new Compared(before, after, differences);
        }

        String text() {
            return from.equals(to)
                    ? "Nothing to compare: both are the version of " + to.storedAt() + ", " + to.id() + ".\n"
                    : compare().diff.toString();
        }

        Diagram diagram() {
            Compared compared = compare();
            return DiffDiagram.of(compared.diff, compared.before, compared.after, memory::acquire);
        }
    }

    /** Two descriptions and their differences. */
    private record Compared(
            StreamsGroupTopologyDescription before, StreamsGroupTopologyDescription after, TopologyDiff diff) {}

    List<Route> routes() {
        List<Route> routes = new ArrayList<>();
        for (boolean oneGroup : new boolean[] {true, false}) {
            routes.add(diff(
                    oneGroup,
                    "/diff",
                    pair -> AdminResponse.ok(
                            AdminResponse.JSON,
                            out -> Json.write(
                                    GroupJson.diff(pair.applicationId, pair.compare().diff, pair.from, pair.to),
                                    out))));
            routes.add(diff(
                    oneGroup,
                    "/diff.txt",
                    pair -> AdminResponse.ok(AdminResponse.TEXT, out -> out.append(pair.text()))));
        }
        routes.add(
                diff(true, "/drawing/diff", pair -> drawings.response(pair::diagram, pair.applicationId, pair.memory)));
        return routes;
    }

    private Route diff(boolean oneGroup, String document, Function<Pair, AdminResponse> toResponse) {
        String path = oneGroup ? GroupApi.GROUP : GroupApi.CLUSTER;
        return Route.heavy(path + document, (request, arguments) -> {
            GroupCatalog cluster = clusters.cluster(arguments.get(0));
            Pair pair = oneGroup ? versions(request, cluster, arguments.get(1)) : groups(request, cluster);
            return toResponse.apply(pair).version(GroupCatalogs.tag(pair.from) + "-" + GroupCatalogs.tag(pair.to));
        });
    }

    /** Returns the requested versions of a group. The defaults are the newest description and the previous one. */
    private static Pair versions(AdminRequest request, GroupCatalog cluster, String group) {
        GroupDocument document = GroupCatalogs.document(cluster, group);
        DescriptionVersion to = GroupCatalogs.version(cluster, document, request.parameter("to"), document.current());
        DescriptionVersion from =
                GroupCatalogs.version(cluster, document, request.parameter("from"), before(document, to));
        return new Pair(group, true, from, to, cluster, request.memory());
    }

    /** Returns the version that another one has replaced, or was meant to replace. */
    private static DescriptionVersion before(GroupDocument document, DescriptionVersion version) {
        List<DescriptionVersion> versions = document.versions();
        // A version that has not run is not in the list, which gives the newest one.
        DescriptionVersion previous = versions.get(Math.min(versions.indexOf(version) + 1, versions.size() - 1));
        return document.rejected().stream()
                .filter(rejection -> rejection.version().equals(version))
                .findFirst()
                .flatMap(document::runningAt)
                .orElse(previous);
    }

    private static Pair groups(AdminRequest request, GroupCatalog cluster) {
        String fromGroup = required(request, "fromGroup");
        String toGroup = required(request, "toGroup");
        GroupDocument fromDocument = GroupCatalogs.document(cluster, fromGroup);
        GroupDocument toDocument = GroupCatalogs.document(cluster, toGroup);
        DescriptionVersion from =
                GroupCatalogs.version(cluster, fromDocument, request.parameter("from"), fromDocument.current());
        DescriptionVersion to =
                GroupCatalogs.version(cluster, toDocument, request.parameter("to"), toDocument.current());
        return new Pair(toGroup, fromGroup.equals(toGroup), from, to, cluster, request.memory());
    }

    private static String required(AdminRequest request, String name) {
        Optional<String> value = request.parameter(name).filter(text -> !text.isEmpty());
        return value.orElseThrow(
                () -> new BadRequestException("Set the parameters fromGroup and toGroup to the ids of two groups."));
    }
}
