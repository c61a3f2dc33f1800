package dev.topoxy.monitor.share.checkpoint;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.share.checkpoint.CheckpointSections.Checkpoint;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.share.fleet.SharedSection;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out for which applications the start of this proxy has ended a {@link Downtime}. Thread-safe.
 *
 * <p>A checkpoint from before the start shows that a proxy had observed the application. There was no downtime if another
 * proxy has been relaying for longer than this one. That also means that, of several proxies that were down together,
 * only the first to return reports it. A viewer relays nothing, so it neither ends nor prevents a downtime.
 *
 * <p>Sidecars come and go with their pods, and miss nothing while there is no pod. So a sidecar that shares its
 * description store only reports a downtime that its instance has outlived.
 */
final class Downtimes {

    /** The clocks of other proxies are only corrected to whole seconds. */
    private static final Duration CLOCK_ERROR = Duration.ofSeconds(1);

    /** What a proxy says about itself in the summary of each group whose clients use it. */
    private record Relaying(Instant since, boolean isGateway) {}

    private record Candidate(Downtime downtime, boolean isConfirmed) {}

    private final Fleet fleet;
    private final Mode mode;
    private final Instant startedAt;
    private final SharedSection<Relaying> others;
    private final BoundedMap<String, Candidate> candidates;

    /** Whether an earlier gateway was running, which observes all groups. Null until the first summaries have arrived. */
    private @Nullable Boolean followsOtherGateway;

    Downtimes(Fleet fleet, Mode mode, HeapShare share, ModelClock clock) {
        this.fleet = fleet;
        this.mode = mode;
        startedAt = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        candidates = new BoundedMap<>(share, RetentionPeriods.RECENT, clock::nanoTime);
        Optional<Relaying> here =
                Optional.of(new Relaying(startedAt, mode == Mode.GATEWAY)).filter(any -> mode != Mode.VIEWER);
        others = fleet.share(
                "relaying",
                Relaying.class,
                new SharedSection.Source<>(name -> here.filter(any -> fleet.hasClientsHere(name))));
    }

    void restored(Checkpoint checkpoint) {
        if (mode != Mode.VIEWER && checkpoint.time().isBefore(startedAt)) {
            Optional<Instant> from = Optional.of(checkpoint.time()).filter(any -> checkpoint.isFinal());
            candidates.tryPutQuietly(checkpoint.application(), new Candidate(new Downtime(from, startedAt), false));
        }
    }

    /** Returns the downtime of an application, once the other proxies have had time to report. It is kept for an hour. */
    synchronized Optional<Downtime> find(String application) {
        Candidate candidate = candidates.get(application);
        if (candidate == null || candidate.isConfirmed) {
            return Optional.ofNullable(candidate).map(Candidate::downtime);
        } else if (fleet.awaitsFirstSummaries()
                || fleet.whyMembersAreMissing(application).isPresent()) {
            return Optional.empty();
        } else if (hasEarlierProxy(application)) {
            candidates.remove(application);
            return Optional.empty();
        } else if (mode == Mode.SIDECAR && fleet.isShared() && !fleet.groups().wasFoundRunning(application)) {
            return Optional.empty();
        }
        candidates.tryPutQuietly(application, new Candidate(candidate.downtime, true));
        return Optional.of(candidate.downtime);
    }

    private boolean hasEarlierProxy(String application) {
        if (followsOtherGateway == null) {
            followsOtherGateway = otherGateways().anyMatch(this::isEarlier);
        }
        List<Relaying> known = others.current(application);
        // Proxies of 0.10.0 and before do not say when they have started.
        return followsOtherGateway
                || known.stream().anyMatch(this::isEarlier)
                || fleet.otherProxiesWithMembers(application) > known.size();
    }

    private boolean isEarlier(Relaying other) {
        return other.since.plus(CLOCK_ERROR).isBefore(startedAt);
    }

    private Stream<Relaying> otherGateways() {
        return others.groupIds().stream()
                .flatMap(name -> others.current(name).stream())
                .filter(Relaying::isGateway);
    }

    /** Selects the applications for which a downtime begins if this proxy stops now. */
    Predicate<String> observedOnlyHere() {
        boolean isOnlyCandidate =
                mode != Mode.VIEWER && otherGateways().findAny().isEmpty();
        return name -> isOnlyCandidate && others.current(name).isEmpty() && fleet.otherProxiesWithMembers(name) == 0;
    }
}
