package dev.topoxy.filters.coordinator.obstacle;

import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.support.HumanReadable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Says what keeps a sidecar's applications from sending a description, and how to fix it. Each text consists of whole
 * sentences, and only tells what this proxy's own clients have sent or received. No method blocks.
 *
 * @param isDeploying whether a new version of a group waits in this proxy. The broker refuses its first join, but the
 *     client never sees that.
 */
public record Obstacles(
        ConnectionObstacles connections, JoinObstacles joins, GroupCatalog catalog, Predicate<String> isDeploying) {

    private static final String NO_JOIN =
            "Clients use this sidecar, but no Kafka Streams application has joined its group"
                    + " through it since it started %s ago. If the application is still starting, wait. Otherwise check in its log"
                    + " that Kafka Streams itself has this sidecar in `bootstrap.servers`, and has `group.protocol=streams`."
                    + " Check the brokers with `topoxy doctor`.";

    /** Returns all obstacles, except for those of groups that the reader may not view. */
    public List<String> all(Predicate<String> mayView) {
        Map<String, String> byGroup = joins.byGroup();
        Stream<String> ofGroups = byGroup.entrySet().stream()
                .filter(each -> mayView.test(each.getKey()))
                .filter(each -> !hasMembers(each.getKey()) && !isDeploying.test(each.getKey()))
                .filter(each -> !isOvercomeByPublishing(each.getKey(), each.getValue()))
                .map(Map.Entry::getValue);
        Optional<String> beforeJoin = connections
                .find()
                .or(() -> byGroup.isEmpty() && !joins.hasSeenMember() ? Optional.of(noJoin()) : Optional.empty())
                .filter(any -> lacksMembers());
        return Stream.concat(ofGroups, beforeJoin.stream()).toList();
    }

    /** Returns the obstacle that is a failed connection. That no client has come yet is not one. */
    public Optional<String> connectionFailure() {
        return connections.lastFailure().filter(any -> lacksMembers());
    }

    /** If no client gets through, the members that the catalog knows use other proxies. */
    private boolean lacksMembers() {
        return connections.blocksAllClients() || catalog.ids().stream().noneMatch(this::hasMembers);
    }

    private boolean isOvercomeByPublishing(String groupId, String obstacle) {
        return obstacle.equals(JoinObstacles.usesClassicProtocol(groupId))
                && catalog.current(groupId)
                        .filter(version -> version.origin() == Origin.PUBLISHED)
                        .isPresent();
    }

    private String noJoin() {
        return NO_JOIN.formatted(HumanReadable.duration(connections.uptime()));
    }

    /** The catalog has the reason for such a group. With monitoring, that includes classic groups. */
    private boolean hasMembers(String groupId) {
        return catalog.group(groupId).filter(group -> group.members() > 0).isPresent();
    }
}
