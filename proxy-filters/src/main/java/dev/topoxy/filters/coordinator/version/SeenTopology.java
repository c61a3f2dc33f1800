package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.group.ClassicLayout.Subscription;
import dev.topoxy.filters.topology.PartialTopologies;
import dev.topoxy.filters.topology.PartialTopology;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The topology of a group as far as proxies have seen it in task assignments and traffic. It stands in for the topology
 * description of clients that cannot send one. Names come from clients, and are not escaped.
 *
 * @param assigned the topology that the group's tasks belong to; empty for plain consumers
 * @param time when the group last confirmed the assigned topology
 * @param leader the group leader whose topology was assigned; empty if the leader is unknown, and with the streams
 *     protocol
 * @param subscriptions the members' subscriptions, if the members of a classic group subscribe to different topics;
 *     otherwise empty
 * @param topics the topics that the currently running instances have used
 */
public record SeenTopology(
        Optional<PartialTopology> assigned,
        Instant time,
        String leader,
        List<Subscription> subscriptions,
        Topics topics) {

    public SeenTopology {
        subscriptions = List.copyOf(subscriptions);
    }

    /**
     * Topics by their use, sorted.
     *
     * @param inputs the topics that plain consumers read
     * @param outputs the topics that were written, without internal topics
     * @param global the topics that fill global stores
     * @param changelogs the changelog topics that were written or restored
     */
    public record Topics(List<String> inputs, List<String> outputs, List<String> global, List<String> changelogs) {

        static final Topics NONE = new Topics(List.of(), List.of(), List.of(), List.of());

        public Topics {
            inputs = sorted(inputs);
            outputs = sorted(outputs);
            global = sorted(global);
            changelogs = sorted(changelogs);
        }

        private static List<String> sorted(List<String> names) {
            return List.copyOf(names.size() < 2 ? names : new TreeSet<>(names));
        }
    }

    /** Combines the observations of several proxies. The newest assignment wins. The list must not be empty. */
    public static SeenTopology of(List<SeenTopology> parts) {
        if (parts.size() == 1) {
            return parts.get(0);
        }
        List<SeenTopology> newestFirst = parts.stream()
                .sorted(Comparator.comparing((SeenTopology part) -> part.assigned.isPresent())
                        .thenComparing(SeenTopology::time)
                        .reversed())
                .toList();
        SeenTopology newest = newestFirst.get(0);
        Optional<PartialTopology> assigned = newest.assigned;
        String leader = newest.leader;
        for (SeenTopology older : newestFirst) {
            // Only the leader's proxy sees the changelog topics. Another proxy may confirm the same assignment later,
            // so an older observation can know more than the newest one.
            if (assigned.isPresent()
                    && older.assigned.isPresent()
                    && PartialTopologies.mayBeSame(assigned.get(), older.assigned.get())) {
                assigned = Optional.of(PartialTopologies.merge(assigned.get(), older.assigned.get()));
                leader = leader.isEmpty() ? older.leader : leader;
            }
        }
        return new SeenTopology(
                assigned,
                newest.time,
                leader,
                newest.subscriptions,
                new Topics(
                        all(parts, Topics::inputs),
                        all(parts, Topics::outputs),
                        all(parts, Topics::global),
                        all(parts, Topics::changelogs)));
    }

    private static List<String> all(List<SeenTopology> parts, Function<Topics, List<String>> names) {
        return parts.stream().flatMap(part -> names.apply(part.topics).stream()).toList();
    }

    /**
     * Returns this topology without the topics that instances have used. Meant for an outdated report of another proxy.
     */
    public SeenTopology withoutTraffic() {
        return new SeenTopology(assigned, time, leader, subscriptions, Topics.NONE);
    }

    /**
     * Returns the given topology, extended by the output topics and global store topics that were seen in the traffic.
     */
    PartialTopology addTo(PartialTopology topology) {
        return PartialTopologies.merge(
                topology, new PartialTopology(List.of(), List.of(), false, topics.outputs, topics.global, true));
    }
}
