package dev.topoxy.app.api;

import dev.topoxy.app.drawing.Diagram;
import dev.topoxy.app.drawing.DiffDiagram;
import dev.topoxy.app.drawing.PartialDiagram;
import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.HttpException;
import dev.topoxy.app.http.Route;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.description.store.DeploymentKind;
import dev.topoxy.filters.description.store.DeploymentLog;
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
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/** API endpoints that compare two topology descriptions: two versions of one group, or those of two groups. */
record DiffApi(ClusterLookup clusters, Drawings drawings) {

    /** The memory for a comparison and its text, as a multiple of the size of one description. */
    private static final int COPIES = 4;

    private static final String DEPLOYMENT = "deployment";

    private static final String PARTIAL = "\nOnly topics were compared, because a version has no description.\n";

    /**
     * Two versions to compare. Their descriptions are only read if the HTTP client has not cached the response.
     *
     * @param applicationId group of the later version
     * @param sameGroup whether both versions belong to one group; differences between groups have no consequences,
     *     because each group has separate state and internal topics
     * @param deployment the deployment that went from one version to the other, which is judged as it was then. If it is
     *     empty, the change is judged as if it had followed the last run of {@code from}.
     */
    private record Pair(
            GroupCatalog cluster,
            String applicationId,
            boolean sameGroup,
            DeploymentLog log,
            Optional<DeploymentLog.Entry> deployment,
            DescriptionVersion from,
            DescriptionVersion to) {

        /** Returns whether only topics can be compared, because a version has no description. */
        private boolean isPartial() {
            return from.origin() == Origin.OBSERVED || to.origin() == Origin.OBSERVED;
        }

        private PartialTopology topics(DescriptionVersion version) {
            return version.partialTopology().orElseGet(() -> PartialTopologies.of(description(version)));
        }

        /** Returns the versions that had run before {@code from}, starting with the latest. */
        private List<DescriptionVersion> earlier() {
            return deployment.or(() -> log.of(from).findFirst()).map(log::runBefore).orElse(List.of()).stream()
                    .filter(each -> !each.equals(from))
                    .toList();
        }

        TopologyDiff diff() {
            List<DescriptionVersion> earlier = earlier();
            EarlierRuns runs = deployment
                    .map(each -> log.pastOf(each, this::storesAndInputs))
                    .orElseGet(() -> EarlierRuns.of(
                            earlier.stream().anyMatch(each -> each.digest().equals(to.digest())),
                            earlier,
                            this::storesAndInputs));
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
            return tagged(AdminResponse.json(() -> Diff.of(applicationId, diff(), from, to, deployment, isPartial())));
        }

        AdminResponse text() {
            return tagged(AdminResponse.text(
                    AdminResponse.TEXT,
                    out -> out.append(
                            from.equals(to)
                                    ? "Nothing to compare: both are the version of " + to.storedAt() + ", " + to.id()
                                            + "." + ClusterLookup.historyHint(cluster) + "\n"
                                    : heading("From:", from) + heading("To:  ", to) + occasion() + "\n" + diff()
                                            + (isPartial() ? PARTIAL : ""))));
        }

        private String heading(String label, DescriptionVersion version) {
            boolean isNumbered = sameGroup && version.number() > 0;
            return label + (isNumbered ? " version " + version.number() + ", last deployed at " : " the version of ")
                    + version.storedAt().truncatedTo(ChronoUnit.SECONDS) + "\n";
        }

        /** Returns a line that says which deployment is judged, because the same two versions can have several. */
        private String occasion() {
            return deployment
                    .map(each ->
                            "Judged as of the " + (each.kind() == DeploymentKind.ROLLBACK ? "rollback" : "deployment")
                                    + " at " + each.time().truncatedTo(ChronoUnit.SECONDS) + ".\n")
                    .orElse(
                            sameGroup && to.number() > 0
                                    ? "Judged as if version " + to.number()
                                            + " were deployed after the last run of the other.\n"
                                    : "");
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
            int history = Objects.hash(
                    earlier().stream().map(ClusterLookup::tag).toList(),
                    deployment.map(DeploymentLog.Entry::time),
                    from.number(),
                    to.number());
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
        DeploymentLog log = document.deployments();
        Optional<DeploymentLog.Entry> named = request.parameter(DEPLOYMENT).map(time -> deploymentAt(time, log));
        if (named.isPresent()) {
            DescriptionVersion replaced = named.get()
                    .from()
                    .flatMap(document::numbered)
                    .orElseThrow(() -> HttpException.notFound(
                            "The history does not have the version that this deployment replaced."));
            return new Pair(
                    clusters.groups(request),
                    document.groupId(),
                    true,
                    log,
                    named,
                    replaced,
                    named.get().version());
        }
        DescriptionVersion to = clusters.version(request, "to", document)
                .or(() -> document.allVersions().stream().findFirst())
                .orElseThrow(() -> HttpException.notFound("No version of this group has run yet."));
        DescriptionVersion from = clusters.version(request, "from", document).orElse(before(document, to));
        // A comparison with the running version asks what would happen now. An earlier deployment would be a dangerous
        // answer, because a store that was new then has a gap now.
        boolean isAboutNext =
                request.parameter("from").isPresent() && document.allVersions().indexOf(from) == 0;
        Optional<DeploymentLog.Entry> deployment = log.of(to)
                .filter(each -> !isAboutNext && each.from().equals(Optional.of(from.number())))
                .findFirst();
        return new Pair(clusters.groups(request), document.groupId(), true, log, deployment, from, to);
    }

    private static DeploymentLog.Entry deploymentAt(String time, DeploymentLog log) {
        Instant wanted;
        try {
            wanted = Instant.parse(time);
        } catch (DateTimeParseException e) {
            throw HttpException.badRequest("Set the parameter deployment to the time of a deployment in the history.");
        }
        return log.entries().stream()
                .filter(each -> each.time().equals(wanted))
                .findFirst()
                .orElseThrow(() -> HttpException.notFound("The history has no deployment at this time."));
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
        DeploymentLog log =
                sameGroup ? clusters.document(request, fromGroup).deployments() : new DeploymentLog(List.of());
        return new Pair(cluster, toGroup, sameGroup, log, Optional.empty(), from, version(request, toGroup, "to"));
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
