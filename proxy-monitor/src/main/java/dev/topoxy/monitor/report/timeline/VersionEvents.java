package dev.topoxy.monitor.report.timeline;

import dev.topoxy.filters.coordinator.version.CurrentVersion;
import dev.topoxy.filters.description.store.DeploymentKind;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.monitor.judge.diagnosis.Problem.Severity;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Account;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Category;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The entries for deployments. Each names the version that it came from and the one that it went to, as the description
 * store has recorded them, so all proxies use the same words.
 */
final class VersionEvents {

    private static final String WITHDRAWN = "WITHDRAWN";
    private static final String COMPARISON = "The Versions tab shows what this did to the topics and stores.";

    private VersionEvents() {}

    /**
     * Returns what a timeline has to say about the current version. It may have that entry already.
     *
     * @param observed the summary of the versions that were not pushed, whose descriptions can be withdrawn
     */
    static Optional<TimelineEvent> of(
            CurrentVersion current, Optional<GroupSummary.Observed> observed, Timeline timeline) {
        return timeline.events().stream()
                .filter(event -> event.type() == Category.VERSION)
                .max(Comparator.comparing(TimelineEvent::last))
                .map(last -> after(last, current, observed))
                .orElseGet(() -> Optional.of(deployment(current)));
    }

    private static Optional<TimelineEvent> after(
            TimelineEvent last, CurrentVersion current, Optional<GroupSummary.Observed> observed) {
        TimelineEvent deployment = deployment(current);
        if (last.account().title().equals(deployment.account().title())) {
            // Two proxies that store one deployment give it two times, and the time of the later record counts.
            return Optional.of(deployment).filter(event -> !event.isWithin(TimelineEvent.MARGIN, last));
        }
        Optional<Instant> undoneAt = observed.filter(history -> last.last().isAfter(current.storedAt())
                        && last.last().isAfter(history.storedAt())
                        && !last.last().isAfter(history.changedAt()))
                .map(GroupSummary.Observed::changedAt);
        return undoneAt.isEmpty()
                ? Optional.of(deployment)
                : undoneAt.map(time -> withdrawal(current, time)).filter(event -> !event.isLike(last));
    }

    /**
     * Returns the entry for the deployment that made a version current. Returns between the same two versions have the same
     * subject, so the timeline counts those of a crash loop.
     */
    static TimelineEvent deployment(CurrentVersion version) {
        String subject = version.kind() == DeploymentKind.NEW
                ? version.storedAt().toString()
                : "return " + version.firstStoredAt() + " from "
                        + version.from().orElse(0);
        Account account = version.from()
                .map(from -> Account.of(Severity.INFO, title(version, from), COMPARISON))
                .orElseGet(() -> withoutPredecessor(version));
        return TimelineEvents.once(Category.VERSION, "", subject, version.storedAt(), List.of(), account);
    }

    private static String title(CurrentVersion version, int from) {
        return switch (version.kind()) {
            case NEW -> "Version " + version.number() + " replaced version " + from + ".";
            case ROLLBACK -> "Version " + from + " was rolled back to version " + version.number() + ".";
            case AGAIN -> "Version " + version.number() + " returned, and replaced version " + from + ".";
        };
    }

    private static Account withoutPredecessor(CurrentVersion version) {
        return version.kind() == DeploymentKind.NEW
                ? Account.of(
                        Severity.INFO, "Topoxy first saw version " + version.number() + ".", "It may have run before.")
                : Account.of(
                        Severity.INFO, "Version " + version.number() + " returned.", "The version before is unknown.");
    }

    /** Returns the entry that takes back the last one, because the history no longer has that deployment. */
    private static TimelineEvent withdrawal(CurrentVersion current, Instant time) {
        Account account = Account.of(
                Severity.INFO,
                "A published topology was withdrawn.",
                "The last change of the version was no deployment. The current version is version " + current.number()
                        + ".");
        return TimelineEvents.once(
                Category.VERSION, WITHDRAWN, Integer.toString(current.number()), time, List.of(), account);
    }
}
