package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Timeliness;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Trend;
import dev.topoxy.monitor.model.restore.Restore;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether the records of each partition wait longer than is normal, and whether their consumer is catching up.
 * This result determines whether an application counts as healthy or raises an alarm. For that reason, it is kept
 * independent of the state of the partition and of its member.
 */
final class TimelinessAssessment {

    private final GroupSituation group;

    /** How long records may wait because the group is a job between two runs. */
    private final Duration pause;

    TimelinessAssessment(GroupSituation group, Optional<Duration> usualPause) {
        this.group = group;
        Optional<Duration> declared = group.application().declaredLimits().maxStopped();
        Optional<Duration> learned = usualPause.map(usual -> usual.plus(usual.dividedBy(4)));
        boolean isRunning = group.hasLiveMembers() && !group.application().hasRecentGap();
        pause = isRunning ? Duration.ZERO : declared.or(() -> learned).orElse(Duration.ZERO);
    }

    /**
     * Assesses the partitions of one member. Whether the member is catching up is decided for all its partitions
     * together, because it may work through them one after another.
     */
    Map<PartitionFigures, Timeliness> of(List<PartitionFigures> ofMember) {
        Map<PartitionFigures, Timeliness> judged = new LinkedHashMap<>();
        ofMember.forEach(each -> judged.put(each, byWait(each)));
        List<PartitionFigures> late = ofMember.stream()
                .filter(each -> judged.get(each) == Timeliness.LATE)
                .toList();
        boolean gains = shrinks(late.stream().map(each -> each.rates().provenRates()));
        boolean isOnTarget = followWait(judged, gains);
        if (gains && mayLackTrough(ofMember) && outpacesUsualInput(late)) {
            ofMember.stream()
                    .map(PartitionFigures::progress)
                    .forEach(each -> each.catchUp(each.catchUp().map(CatchUp::proven)));
        }
        boolean mayCatchUp =
                isOnTarget && shrinks(late.stream().map(each -> each.rates().possibleRates()));
        // A delay that the operator has declared is a hard limit, even if the member is catching up.
        for (PartitionFigures each :
                group.application().declaredLimits().maxDelay().isEmpty() ? late : List.<PartitionFigures>of()) {
            if (awaitsAdvancingRestore(each)) {
                judged.put(each, Timeliness.CATCHING_UP);
            } else if (isOnTarget && gains) {
                // Until a group is known to commit rarely, its fetches prove nothing. A client that hangs may fetch
                // ahead.
                boolean isProven =
                        (each.reader().memberCommits() || each.rhythm().isRare()) && !mayLackTrough(ofMember);
                judged.put(each, isProven ? Timeliness.CATCHING_UP : Timeliness.UNKNOWN);
            } else if (mayCatchUp || each.rates().mayBeConstantDelay()) {
                judged.put(each, Timeliness.UNKNOWN);
            }
        }
        return judged;
    }

    private static boolean mayLackTrough(List<PartitionFigures> ofMember) {
        return ofMember.stream()
                .anyMatch(each ->
                        each.progress().catchUp().filter(CatchUp::mayLackTrough).isPresent());
    }

    /**
     * Returns whether the member is faster than the input has been over the whole wait, and this is no lull: records
     * keep arriving at half that rate or more.
     */
    private static boolean outpacesUsualInput(List<PartitionFigures> late) {
        double steady = late.stream()
                .mapToDouble(each -> each.rates().steadyInputPerSecond())
                .sum();
        return late.stream()
                .map(each -> each.rates().ratesOfWholeWait())
                .reduce(Trend::plus)
                .filter(usual -> usual.shrinks() && 2 * steady >= usual.arrivingPerSecond())
                .isPresent();
    }

    private static boolean shrinks(Stream<Trend> rates) {
        return rates.reduce(Trend::plus).filter(Trend::shrinks).isPresent();
    }

    /**
     * Updates the {@link CatchUp} of each partition, and returns whether the member has lost no ground over the whole
     * time in which records were late.
     */
    private static boolean followWait(Map<PartitionFigures, Timeliness> ofMember, boolean gains) {
        if (ofMember.values().stream().allMatch(Timeliness.ON_TIME::equals)) {
            ofMember.keySet().forEach(each -> each.progress().catchUp(Optional.empty()));
            return false;
        }
        List<PartitionFigures> known = ofMember.keySet().stream()
                .filter(each -> each.freshness().isKnown())
                .toList();
        long lag = known.stream().mapToLong(each -> each.lag().records()).sum();
        CatchUp all = known.stream().map(each -> each.rates().catchUp()).reduce(CatchUp.from(0, false), CatchUp::plus);
        long target = 0;
        for (PartitionFigures each : known) {
            CatchUp next = each.rates()
                    .catchUp()
                    .after(each.lag().records(), all, lag, gains, each.lag().mayHavePiledUpUnseen());
            each.progress().catchUp(Optional.of(next));
            target += next.target();
        }
        return lag <= target;
    }

    private Timeliness byWait(PartitionFigures figures) {
        Duration allowed = Collections.max(List.of(figures.normalDelay().orElse(Duration.ZERO), pause));
        if (!group.isCurrent(figures.freshness().commitKnownAt())
                || figures.partition().mayBeRetired()) {
            return Timeliness.UNKNOWN;
        } else if (!figures.freshness().isKnown()) {
            return figures.overdue().growsUnread(allowed) ? Timeliness.LATE : Timeliness.UNKNOWN;
        } else if (figures.transactionAge().minus(allowed).compareTo(figures.transactionAgeLimit()) >= 0) {
            return Timeliness.LATE;
        } else if (figures.lag().ageMillis() < allowed.toMillis()) {
            return figures.lag().isAgeUnknown() ? Timeliness.UNKNOWN : Timeliness.ON_TIME;
        }
        long behind = figures.overdue().behind(allowed);
        if (behind == 0) {
            // The consumer has fetched all due records. Allow a margin for a group that commits rarely, because its
            // first commits only show a part of its long interval.
            CommitRhythm rhythm = figures.rhythm();
            Duration margin = rhythm.isRare() ? rhythm.interval().dividedBy(2) : Duration.ZERO;
            return figures.overdue().count(allowed.plus(margin)) == 0 ? Timeliness.ON_TIME : Timeliness.UNKNOWN;
        } else if (behind <= ProcessedOffset.LIKELY_MARKERS
                && (figures.partition().isFetched(group)
                        ? figures.reader().hasFetchedAll()
                        : group.application().hasRecentGap())) {
            // So few offsets are not a backlog. Clients do not commit past a transaction marker, and some clients
            // commit an offset that is one too low.
            return figures.reader().memberCommits() ? Timeliness.ON_TIME : Timeliness.UNKNOWN;
        }
        return figures.lag().mayBeNoRecords() || mayCommitLater(figures) ? Timeliness.UNKNOWN : Timeliness.LATE;
    }

    /**
     * Returns whether the consumer may be fetching unseen, and may still commit in time. Fetches are missed during a
     * gap in the observations. The fetches of a consumer that is not a group member are only recognized after its first
     * commit, and never if another consumer commits for it. A declared limit therefore applies from the first commit on.
     */
    private boolean mayCommitLater(PartitionFigures figures) {
        ObservedPartition facts = figures.partition().facts();
        boolean hasLimit = group.application().declaredLimits().expectsReader()
                && facts.committer().isPresent();
        boolean mayFetchUnseen =
                (group.application().hasRecentGap() && !figures.reader().memberCommits())
                        || (!group.hasHadMembers() && facts.fetch().isEmpty() && !hasLimit);
        return mayFetchUnseen
                && figures.lag().stalled().compareTo(figures.rhythm().blockedAfter(true)) < 0;
    }

    /**
     * Returns whether the partition waits for a restore that is making progress. Such a restore counts as the first
     * step of catching up.
     */
    private boolean awaitsAdvancingRestore(PartitionFigures figures) {
        Restore.Role role = figures.reader().isRestoring() ? Restore.Role.ACTIVE : Restore.Role.GLOBAL;
        return !DiagnosisTimeouts.BUSY.isOverAfter(figures.lag().stalled())
                && group.application().restores().of(role).stream()
                        .anyMatch(restore -> restore.timeLeft().isPresent());
    }
}
