package dev.topoxy.filters.monitor.judge.diagnosis;

import dev.topoxy.filters.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.filters.monitor.model.application.Application;
import dev.topoxy.filters.monitor.model.application.HumanReadable;
import dev.topoxy.filters.monitor.model.application.PartitionOffsets.Backlog;
import dev.topoxy.filters.monitor.model.application.Patience;
import dev.topoxy.filters.monitor.model.discovery.DiscoveredGroup;
import dev.topoxy.filters.monitor.observe.group.GroupRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the problems of an application that is only known from the brokers. Most rules would guess there: a restore looks
 * like a blocked thread, and a purged repartition topic like lost records.
 */
final class DiscoveryDiagnosis {

    private DiscoveryDiagnosis() {}

    static List<Problem> of(Application application, DiscoveredGroup group) {
        return Stream.of(
                        LagDiagnosis.of(application).stream().filter(problem -> problem.kind() == Kind.FALLING_BEHIND),
                        group.emptySince().flatMap(since -> stopped(application, group, since)).stream(),
                        // Its new instances may use this proxy.
                        DeploymentDiagnosis.of(application).stream())
                .flatMap(problems -> problems)
                .toList();
    }

    /** Returns whether a group has had no members for longer than a restart takes. */
    static boolean isStopped(DiscoveredGroup group) {
        return group.emptySince()
                .filter(since -> Patience.RESTART.hasPassed(since, group.time()))
                .isPresent();
    }

    private static Optional<Problem> stopped(Application application, DiscoveredGroup group, Instant since) {
        List<Backlog> backlogs = application.offsets().partitions().stream()
                .flatMap(partition -> partition.backlog().stream())
                .toList();

        if (!isStopped(group)
                || backlogs.stream().noneMatch(Backlog::holdsRecords)
                || GroupRegistry.isSingleUse(application.name())) {
            return Optional.empty();
        }
        return Optional.of(Problem.of(
                Kind.STOPPED,
                "",
                group.lastRunning().isPresent()
                        ? "Stopped " + HumanReadable.duration(Duration.between(since, application.time())) + " ago"
                        : "Stopped",
                "About "
                        + HumanReadable.plural(
                                backlogs.stream().mapToLong(Backlog::records).sum(), "record")
                        + " wait, and the group has no members. Start the application. If it will never run"
                        + " again, you can delete its group, which loses its offsets.",
                since));
    }
}
