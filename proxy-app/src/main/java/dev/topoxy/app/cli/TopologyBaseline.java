package dev.topoxy.app.cli;

import dev.topoxy.app.api.CallerApi.Identity;
import dev.topoxy.app.api.ClusterList;
import dev.topoxy.app.api.GroupHistory;
import dev.topoxy.app.api.GroupState;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.support.Wildcard;
import dev.topoxy.filters.topology.file.TopologyFile;
import dev.topoxy.filters.topology.file.TopologyFormatException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The topologies with which {@code topoxy check-topology} compares a new version of an application. A proxy provides
 * the running topology and the earlier versions. A file only provides the running topology.
 *
 * @param earlier the versions that have run before the running one, starting with the latest
 * @param allowed the group's {@code topology.changes}; empty for a file, for the classic protocol, and if unknown
 * @param isSettingUnknown whether {@code topology.changes} applies to the group, but the proxy cannot tell its value
 */
record TopologyBaseline(
        TopologyFile running,
        List<TopologyFile> earlier,
        Optional<TopologyChanges> allowed,
        boolean isSettingUnknown,
        boolean hasClientsWithoutDescription) {

    static TopologyBaseline of(TopologyFile file) {
        return new TopologyBaseline(file, List.of(), Optional.empty(), false, false);
    }

    /** Fetches the group's topologies from a proxy. Returns empty if the proxy does not know the group. */
    static Optional<TopologyBaseline> fetch(AdminClient client, String group) throws CommandException {
        String cluster = client.cluster();
        String path = "clusters/" + AdminClient.encode(cluster) + "/groups/" + AdminClient.encode(group);
        Optional<String> response = client.find(path);
        if (response.isEmpty()) {
            requireAllGroups(client, cluster);
            requireVisible(client, group);
            return Optional.empty();
        }
        GroupState known = client.read(AdminClient.json(response.get()), GroupState.class);
        if (!known.state().equals("stored")) {
            throw CommandException.failure("the running topology of group " + LogText.quoted(group) + " is unknown: "
                    + LogText.escape(known.reason()));
        }
        TopologyFile running = topology(client.get(path + "/topology"));
        List<GroupHistory.NumberedVersion> versions =
                client.get(path + "/history", GroupHistory.class).versions();
        List<TopologyFile> earlier = new ArrayList<>();
        for (int i = 1; i < versions.size(); i++) {
            // The version is gone if the history has changed since it was fetched.
            Optional<String> version =
                    client.find(path + "/topology?version=" + versions.get(i).number());
            if (version.isPresent()) {
                earlier.add(topology(version.get()));
            }
        }
        Optional<TopologyChanges> allowed = Arrays.stream(TopologyChanges.values())
                .filter(each -> word(each).equals(known.topologyChanges()))
                .findFirst();
        boolean isClassic =
                known.partialTopology() != null && known.partialTopology().classic();
        return Optional.of(new TopologyBaseline(
                running, earlier, allowed, allowed.isEmpty() && !isClassic, known.partialTopology() != null));
    }

    /** Returns a value of {@code topology.changes} as it is written in the configuration and the API. */
    static String word(TopologyChanges value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static TopologyFile topology(String response) throws CommandException {
        try {
            return TopologyFile.parse(response);
        } catch (TopologyFormatException e) {
            throw CommandException.failure("the proxy returned an invalid topology: " + e.getMessage());
        }
    }

    /** Fails if there is no such cluster, or if the proxy does not know all its groups yet. */
    private static void requireAllGroups(AdminClient client, String cluster) throws CommandException {
        for (ClusterList.Item known : client.get("clusters", ClusterList.class).clusters()) {
            if (known.cluster().equals(cluster)) {
                if (known.loaded()) {
                    return;
                }
                throw CommandException.failure("the proxy is still reading its store: try again in a moment");
            }
        }
        throw CommandException.usage("--cluster " + cluster + " is not a cluster of this proxy");
    }

    /**
     * Fails if the caller's token may not view the group. The group would otherwise be mistaken for a new one, and pass
     * the check.
     */
    private static void requireVisible(AdminClient client, String group) throws CommandException {
        Identity caller = client.get("caller", Identity.class);
        if (caller.view().stream().noneMatch(pattern -> Wildcard.matches(pattern, group))) {
            throw CommandException.failure(LogText.quoted(caller.name()) + " may only view "
                    + LogText.escape(String.join(", ", caller.view())) + ", and not group " + LogText.quoted(group)
                    + ": set TOPOXY_ADMIN_TOKEN to a token that covers it");
        }
    }
}
