package dev.topoxy.app.api;

import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.HttpException;
import dev.topoxy.app.http.Route;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.monitor.judge.protocol.SwitchFinding;
import dev.topoxy.monitor.report.command.SwitchReport;
import dev.topoxy.monitor.view.Applications;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;

/** API endpoints that answer one question for all applications of a cluster, a {@linkplain ReportPages page} at a time. */
record ReportApi(ClusterLookup clusters, ReportPages pages) {

    List<Route> routes() {
        return List.of(
                Route.heavy(ClusterLookup.CLUSTER + "/topologies", request -> AdminResponse.json(topologies(request))),
                Route.heavy(ClusterLookup.CLUSTER + "/versions", request -> AdminResponse.json(versions(request))),
                Route.querying(
                        ClusterLookup.CLUSTER + "/protocol-switch",
                        request -> AdminResponse.json(protocolSwitch(request))));
    }

    private TopologyExport topologies(AdminRequest request) {
        GroupCatalog cluster = clusters.groups(request);
        return pages.page(request, cluster::ids, id -> TopologyExport.entries(cluster, id), TopologyExport::new);
    }

    private VersionList versions(AdminRequest request) {
        GroupCatalog cluster = clusters.groups(request);
        Instant since = request.parameter("since").map(ReportApi::time).orElse(Instant.MIN);
        return pages.page(
                request,
                cluster::ids,
                id -> VersionList.entries(cluster, id, since),
                (entries, page) -> new VersionList(entries, cluster.keepsEarlierVersions(), page));
    }

    private ProtocolSwitch protocolSwitch(AdminRequest request) {
        Applications applications = clusters.applications(request);
        SwitchReport report = new SwitchReport(applications);
        List<SwitchFinding> common = report.common();
        return pages.page(
                request,
                applications::names,
                name -> report.of(name).map(own -> ProtocolSwitch.Entry.of(name, own, common)).stream()
                        .toList(),
                (entries, page) -> new ProtocolSwitch(entries, common, page));
    }

    private static Instant time(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException e) {
            throw HttpException.badRequest("Set since to a time such as 2026-05-31T08:00:00Z.");
        }
    }
}
