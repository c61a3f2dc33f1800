package dev.topoxy.app.api;

import dev.topoxy.app.config.admin.Role;
import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.HttpException;
import dev.topoxy.app.http.Route;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.file.TopologyFile;
import dev.topoxy.filters.topology.file.TopologyFormatException;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * API endpoints to upload the output of {@code Topology#describe()}, and to withdraw it. They are for applications whose
 * clients cannot send their topology description themselves (KIP-1331).
 */
record PublishApi(ClusterLookup clusters) {

    /** Kafka's limit for topic names. It also limits an application id, which is the prefix of internal topic names. */
    private static final int MAX_GROUP_CHARS = 249;

    List<Route> routes() {
        String path = ClusterLookup.GROUP + "/topology";
        return List.of(
                Route.post(path, Role.PUBLISH, this::publish).accepting(TopologyFile.MAX_BYTES),
                Route.delete(path, Role.PUBLISH, this::withdraw));
    }

    /** Returns the catalog of a request, if it can keep a published description of the request's group. */
    private GroupCatalog catalog(AdminRequest request) {
        GroupCatalog cluster = clusters.groups(request);
        String group = request.argument("group");
        if (group.isEmpty() || group.length() > MAX_GROUP_CHARS) {
            throw HttpException.badRequest(
                    "The group must be an application.id of 1 to " + MAX_GROUP_CHARS + " characters.");
        }
        if (!cluster.shows(group)) {
            throw HttpException.notFound("This application does not connect through this proxy, which serves"
                    + " only its own (admin.applications: own). Publish to a viewer or gateway.");
        }
        if (!cluster.canPublish()) {
            throw new HttpException(
                    409,
                    "This cluster has no store for published topologies. Set its topology plugin to file or kafka.");
        }
        return cluster;
    }

    private AdminResponse withdraw(AdminRequest request) {
        GroupCatalog cluster = catalog(request);
        String digest = request.parameter("digest")
                .orElseThrow(
                        () -> HttpException.badRequest("Set the parameter digest to that of a published version."));
        return AdminResponse.json(cluster.withdraw(request.argument("group"), digest));
    }

    private AdminResponse publish(AdminRequest request) {
        GroupCatalog cluster = catalog(request);
        String group = request.argument("group");
        if (clusters.forgetsByDefault(request)) {
            throw new HttpException(
                    409,
                    "This sidecar has no description store that outlives it, so a restart would lose the topology. Set its"
                            + " topology plugin to kafka, or to memory if you accept the loss.");
        }
        try {
            return AdminResponse.json(cluster.publish(
                    group,
                    description(request, cluster, group),
                    request.caller().name(),
                    isRunning(request)));
        } catch (TopologyDescriptionTooLargeException e) {
            throw new HttpException(413, String.valueOf(e.getMessage()));
        }
    }

    private static boolean isRunning(AdminRequest request) {
        return switch (request.parameter("running").orElse("false")) {
            case "true" -> true;
            case "false" -> false;
            default -> throw HttpException.badRequest("running must be true or false.");
        };
    }

    /**
     * Parses the uploaded topology. {@code Topology#describe()} omits the application id from internal topic names such
     * as "a-repartition", so the id is added as a prefix. A name stays unchanged if the running application reads a
     * topic with exactly that name, and none with the prefixed name.
     */
    private static StreamsGroupTopologyDescription description(
            AdminRequest request, GroupCatalog cluster, String group) {
        Set<String> read = new HashSet<>();
        cluster.partialTopology(group).ifPresent((PartialTopology running) -> {
            read.addAll(running.sourceTopics());
            read.addAll(running.repartitionTopics());
        });
        try {
            return TopologyFile.parse(request.body())
                    .description(group, topic -> read.contains(topic) && !read.contains(group + "-" + topic));
        } catch (TopologyFormatException e) {
            throw HttpException.badRequest("This is not the output of Topology#describe(): " + e.getMessage() + ".");
        }
    }
}
