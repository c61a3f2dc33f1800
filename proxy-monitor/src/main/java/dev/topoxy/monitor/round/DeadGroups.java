package dev.topoxy.monitor.round;

import static java.util.Comparator.comparing;
import static java.util.Map.Entry.comparingByValue;

import dev.topoxy.monitor.observe.group.RetentionPeriods;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Chooses the stopped groups that the monitor forgets when its memory runs short. The diagnosis keeps using the data of
 * a stopped group for a week, so that data never becomes stale by itself.
 *
 * <ol>
 *   <li>Short-lived groups go first, except for a fixed number. Up to half of those are the groups with a problem that have
 *       run longest, so that a flood of shorter ones cannot displace them. The others are those that have stopped last.
 *   <li>If that is not enough for a running group, groups follow that have been stopped for ten minutes without a
 *       problem.
 * </ol>
 *
 * <p>Jobs between their runs always stay. So does a group with a problem, unless it is known to be short-lived and the
 * problem is only that it has stopped. A group is not known to be short-lived if it was first seen in the proxy's first
 * minute, or after it had stopped, because it may have run for a long time before.
 */
final class DeadGroups {

    private DeadGroups() {}

    /**
     * Returns the groups that should give way now.
     *
     * @param lives the groups of which this proxy holds data
     * @param isStarved whether a group that has run for a while lacks memory
     */
    static List<String> choose(Map<String, GroupLifecycle> lives, boolean isStarved, Instant now) {
        var lastStoppedFirst = lives.entrySet().stream()
                .filter(group -> !group.getValue().mustStay())
                .sorted(comparingByValue(comparing(GroupLifecycle::lastActive).reversed()))
                .toList();
        var longestWithProblem = lastStoppedFirst.stream()
                .filter(group ->
                        group.getValue().isShortLived() && group.getValue().hasProblem())
                .sorted(comparingByValue(
                        comparing(GroupLifecycle::length).reversed().thenComparing(GroupLifecycle::lastActive)))
                .limit(RetentionPeriods.MAX_SHORT_LIVED / 2)
                .collect(Collectors.toSet());
        var chosen = lastStoppedFirst.stream()
                .filter(group -> group.getValue().isShortLived() && !longestWithProblem.contains(group))
                .skip(RetentionPeriods.MAX_SHORT_LIVED - longestWithProblem.size())
                .toList();
        if (chosen.isEmpty() && isStarved) {
            var quiet = lastStoppedFirst.stream()
                    .filter(group -> !group.getValue().hasProblem()
                            && !GroupLifecycle.isShort(group.getValue().lastActive(), now))
                    .toList();
            // The older half may be enough.
            chosen = quiet.subList(quiet.size() / 2, quiet.size());
        }
        return chosen.stream().map(Map.Entry::getKey).toList();
    }
}
