package dev.topoxy.app.api;

import dev.topoxy.app.drawing.Diagram;
import dev.topoxy.app.drawing.DiffDiagram;
import dev.topoxy.app.drawing.PartialDiagram;
import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.HttpException;
import dev.topoxy.app.http.Route;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.topology.PartialTopologies;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.diff.ChangeVerdict;
import dev.topoxy.filters.topology.diff.EarlierRuns;
import dev.topoxy.filters.topology.diff.InternalTopicSettings;
import dev.topoxy.filters.topology.diff.StoresAndInputs;
import dev.topoxy.filters.topology.diff.TopologyDiff;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/** API endpoints that compare two topology descriptions: two versions of one group, or those of two groups. */
record DiffApi(ClusterLookup clusters, Drawings drawings) {

    /** The memory for a comparison and its text, as a multiple of the size of one description. */
    private static final int COPIES = 4;

    private static final String PARTIAL = "\nOnly topics were compared, because a version has no description.\n";

    /**
     * Two versions to compare. Their descriptions are only read if the HTTP client has not cached the response.
     *
     * @param applicationId group of the later version
     * @param sameGroup whether both versions belong to one group; differences between groups have no consequences,
     *     because each group has separate state and internal topics
     * @param earlier the versions that had run before {@code from}, starting with the latest
     */
    private record Pair(
            GroupCatalog cluster,
            String applicationId,
            boolean sameGroup,
            List<DescriptionVersion> earlier,
            DescriptionVersion from,
            DescriptionVersion to) {

        /** Returns whether only topics can be compared, because a version has no description. */
        private boolean isPartial() {
            return from.origin() == Origin.OBSERVED || to.origin() == Origin.OBSERVED;
        }

        private PartialTopology topics(DescriptionVersion version) {
            return version.partialTopology().orElseGet(() -> PartialTopologies.of(description(version)));
        }

        TopologyDiff diff() {
            EarlierRuns runs = EarlierRuns.of(
                    earlier.stream().anyMatch(each -> each.digest().equals(to.digest())),
                    earlier,
                    this::storesAndInputs);
            ChangeVerdict verdict = isPartial()
                    ? ChangeVerdict.ofTopics(applicationId, topics(from), topics(to), runs)
                    : ChangeVerdict.ignoringPatterns(
                            applicationId, description(from), description(to), InternalTopicSettings.UNKNOWN, runs);
            return sameGroup ? verdict.diff() : verdict.diff().with(List.of());
        }

        private StoresAndInputs storesAndInputs(DescriptionVersion version) {
            return StoresAndInputs.of(applicationId, cluster.reader().ifReadable(version), version.partialTopology());
        }

        private StreamsGroupTopologyDescription description(DescriptionVersion version) {
            return cluster.reader().description(version, COPIES);
        }

        AdminResponse json() {
            return tagged(AdminResponse.json(() -> Diff.of(applicationId, diff(), from, to, isPartial())));
        }

        AdminResponse text() {
            return tagged(AdminResponse.text(
                    AdminResponse.TEXT,
                    out -> out.append(
                            from.equals(to)
                                    ? "Nothing to compare: both are the version of " + to.storedAt() + ", " + to.id()
                                            + "." + ClusterLookup.historyHint(cluster) + "\n"
                                    : heading("From:", from) + heading("To:  ", to) + "\n" + diff()
                                            + (isPartial() ? PARTIAL : ""))));
        }

        private static String heading(String label, DescriptionVersion version) {
            return label + " the version of " + version.storedAt().truncatedTo(ChronoUnit.SECONDS) + "\n";
        }

        AdminResponse drawing(Drawings drawings) {
            return tagged(AdminResponse.json(() -> drawings.of(diagram(), applicationId)));
        }

        AdminResponse svg(Drawings drawings) {
            return tagged(
                    drawings.svg(this::diagram, applicationId, "Differences in the topology of " + applicationId));
        }

        private Diagram diagram() {
            if (isPartial()) {
                return PartialDiagram.ofChange(topics(from), topics(to), applicationId);
            }
            StreamsGroupTopologyDescription before = description(from);
            StreamsGroupTopologyDescription after = description(to);
            return DiffDiagram.of(TopologyDiff.between(applicationId, before, after), before, after);
        }

        private AdminResponse tagged(AdminResponse response) {
            int history = earlier.stream().map(ClusterLookup::tag).toList().hashCode();
            return response.version(
                    ClusterLookup.tag(from) + "-" + ClusterLookup.tag(to) + "-" + Integer.toHexString(history));
        }
    }

    List<Route> routes() {
        return List.of(
                Route.heavy(
                        ClusterLookup.GROUP + "/diff",
                        request -> versions(request).json()),
                Route.heavy(
                        ClusterLookup.GROUP + "/diff.txt",
                        request -> versions(request).text()),
                Route.heavy(
                        ClusterLookup.GROUP + "/diff.svg",
                        request -> versions(request).svg(drawings)),
                Route.heavy(
                        ClusterLookup.GROUP + "/drawing/diff",
                        request -> versions(request).drawing(drawings)),
                Route.heavy(
                        ClusterLookup.CLUSTER + "/diff",
                        request -> groups(request).json()),
                Route.heavy(
                        ClusterLookup.CLUSTER + "/diff.txt",
                        request -> groups(request).text()),
                Route.heavy(
                        ClusterLookup.CLUSTER + "/diff.svg",
                        request -> groups(request).svg(drawings)));
    }

    /** Returns the requested versions of a group. The defaults are the newest description and the previous one. */
    private Pair versions(AdminRequest request) {
        GroupDocument document = clusters.document(request);
        DescriptionVersion to = clusters.version(request, "to", document)
                .or(() -> document.allVersions().stream().findFirst())
                .orElseThrow(() -> HttpException.notFound("No version of this group has run yet."));
        DescriptionVersion from = clusters.version(request, "from", document).orElse(before(document, to));
        return new Pair(clusters.groups(request), document.groupId(), true, document.runBefore(from), from, to);
    }

    /** Returns the version that the given version has replaced, or was meant to replace. */
    private static DescriptionVersion before(GroupDocument document, DescriptionVersion version) {
        return document.rejected().stream()
                .filter(rejection -> rejection.version().equals(version))
                .findFirst()
                .flatMap(document::runningAt)
                .or(() -> document.previous(version))
                .orElse(version);
    }

    private Pair groups(AdminRequest request) {
        GroupCatalog cluster = clusters.groups(request);
        String fromGroup = required(request, "fromGroup");
        String toGroup = required(request, "toGroup");
        boolean sameGroup = fromGroup.equals(toGroup);
        DescriptionVersion from = version(request, fromGroup, "from");
        List<DescriptionVersion> earlier =
                sameGroup ? clusters.document(request, fromGroup).runBefore(from) : List.of();
        return new Pair(cluster, toGroup, sameGroup, earlier, from, version(request, toGroup, "to"));
    }

    private DescriptionVersion version(AdminRequest request, String group, String parameter) {
        return clusters.described(request, parameter, clusters.document(request, group));
    }

    private static String required(AdminRequest request, String name) {
        return request.parameter(name)
                .orElseThrow(() ->
                        HttpException.badRequest("Set the parameters fromGroup and toGroup to the ids of two groups."));
    }
}
