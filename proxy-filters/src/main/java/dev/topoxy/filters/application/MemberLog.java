package dev.topoxy.filters.application;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapPart;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.application.MemberHistory.Client;
import dev.topoxy.filters.application.MemberHistory.Rejoin;
import dev.topoxy.filters.application.MemberHistory.Run;
import dev.topoxy.filters.fleet.Fleet;
import dev.topoxy.filters.fleet.Shared;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.MemberEvent.Join;
import dev.topoxy.filters.group.MemberEvent.Origin;
import dev.topoxy.filters.group.MemberEvent.Profile;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Trigger;
import dev.topoxy.filters.support.ModelClock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/** Keeps the {@link MemberHistory} of each group, and shares it with other proxies.  Thread-safe. */
public final class MemberLog {

    private static final Duration KEPT = Duration.ofHours(1);

    /** The threads of an instance join within this time. Two of them stand for all. */
    private static final Duration TOGETHER = Duration.ofSeconds(2);

    /** A client that was fenced leaves and joins again within this time. A slow one first finishes its records. */
    private static final Duration AT_ONCE = Duration.ofSeconds(1);

    private static final int MAX_CHARS = 200;

    private final BoundedMap<String, MemberHistory> groups;
    private final Shared<MemberHistory> elsewhere;
    private final Fleet fleet;
    private final InstantSource clock;

    /** Creates a log that listens to the groups of a fleet. */
    public MemberLog(Fleet fleet, HeapShare groupsShare, ModelClock clock) {
        this.groups = new BoundedMap<>(groupsShare.part(HeapPart.RESTARTS), KEPT, clock::nanoTime);
        this.fleet = fleet;
        this.clock = clock;
        this.elsewhere = fleet.share(
                "turnover", MemberHistory.class, new Shared.Source<>(fleet.groups()::groupIds, this::ofClientsHere));
        fleet.groups().subscribe(this::record);
    }

    /** Returns what all proxies have seen, including sidecars that have ended with their instance. */
    public MemberHistory of(String group) {
        return MemberHistory.of(Stream.concat(Stream.ofNullable(groups.get(group)), elsewhere.all(group).stream())
                .toList());
    }

    private Optional<MemberHistory> ofClientsHere(String group) {
        return Optional.ofNullable(groups.get(group))
                .filter(known -> !known.runs().isEmpty() || !known.rejoins().isEmpty());
    }

    private void record(MemberEvent event) {
        Origin origin = event.origin();
        if (origin.memberId().length() > MAX_CHARS) {
            return;
        }
        if (event instanceof MemberEvent.Left left && left.trigger() != Trigger.REMOVED) {
            change(origin.groupId(), known -> left(known, origin, left.trigger()));
        } else if (event instanceof MemberEvent.Rejected rejected
                && rejected.error() == Errors.UNKNOWN_MEMBER_ID
                && origin.protocol() != Protocol.CLASSIC) {
            change(origin.groupId(), known -> fenced(known, origin));
        } else if (event instanceof MemberEvent.Accepted accepted
                && accepted.join().isPresent()) {
            Join join = accepted.join().get();
            if (join.trigger().isArrival()) {
                change(origin.groupId(), known -> arrived(known, origin, join));
            } else if (join.trigger() == Trigger.PROBING || join.trigger() == Trigger.TASKS_CORRUPTED) {
                change(
                        origin.groupId(),
                        known -> with(
                                known, new Rejoin(client(origin, join.profile()), join.trigger(), clock.instant())));
            }
        }
    }

    private MemberHistory arrived(MemberHistory known, Origin origin, Join join) {
        Instant now = clock.instant();
        Client client = client(origin, join.profile());
        // With the classic protocol, a client returns under a new member id.
        boolean returned = join.trigger() == Trigger.RETURNED;
        Optional<Run> earlier = last(
                known,
                run -> run.member().equals(origin.memberId())
                        || (returned
                                && run.client().id().equals(client.id())
                                && run.client().address().equals(client.address())));
        if (earlier.isPresent()) {
            Run run = earlier.get();
            MemberHistory next = replace(known, earlier, run.rejoined(origin.memberId(), now));
            if (run.left().equals(Optional.of(Trigger.POLL_TIMEOUT))) {
                return next;
            }
            return with(
                    next,
                    wasTooSlow(run, join, now)
                            ? new Rejoin(client, Trigger.POLL_TIMEOUT, run.end())
                            : new Rejoin(client, Trigger.RETURNED, now));
        }
        if (returned) {
            return with(known, new Rejoin(client, Trigger.RETURNED, now));
        }
        long siblings = known.runs().stream()
                .filter(run -> run.client().isInProcessOf(client)
                        && run.left().isEmpty()
                        && run.start().plus(TOGETHER).isAfter(now))
                .count();
        boolean leavesOnClose = origin.protocol() != Protocol.CLASSIC
                || (join.kind() != GroupKind.STREAMS
                        && join.profile().instanceId().isEmpty());
        return siblings >= 2
                ? known
                : replace(
                        known,
                        Optional.empty(),
                        new Run(client, origin.memberId(), leavesOnClose, now, now, now, Optional.empty()));
    }

    /** Returns whether a client that has left without a reason, and now returns, has exceeded its time between polls. */
    private static boolean wasTooSlow(Run run, Join join, Instant now) {
        Duration maxPollInterval = join.rebalanceTimeout().orElse(Duration.ZERO);
        return run.left().equals(Optional.of(Trigger.UNKNOWN))
                && run.end().plus(AT_ONCE).isBefore(now)
                // The client's timer started shortly before the coordinator accepted it.
                && run.joined().plus(maxPollInterval.dividedBy(2)).isBefore(run.end());
    }

    private MemberHistory left(MemberHistory known, Origin origin, Trigger trigger) {
        Instant now = clock.instant();
        Optional<Run> earlier = last(known, run -> run.member().equals(origin.memberId()));
        if (earlier.flatMap(Run::left).isPresent()) {
            return known;
        }
        Run run = earlier.orElseGet(() -> new Run(
                client(origin, Profile.UNKNOWN),
                origin.memberId(),
                true,
                Instant.EPOCH,
                Instant.EPOCH,
                now,
                Optional.empty()));
        MemberHistory next = replace(known, earlier, run.until(now, Optional.of(trigger)));
        return trigger == Trigger.POLL_TIMEOUT ? with(next, new Rejoin(run.client(), trigger, now)) : next;
    }

    /** A slow member that does not release its tasks is removed after {@code max.poll.interval.ms}, before it can leave. */
    private MemberHistory fenced(MemberHistory known, Origin origin) {
        return last(known, run -> run.member().equals(origin.memberId())).isPresent()
                ? left(known, origin, Trigger.UNKNOWN)
                : known;
    }

    private static Client client(Origin origin, Profile profile) {
        String id = shortened(origin.client().id());
        return new Client(
                id,
                origin.client().address().getHostAddress(),
                Member.instance(origin.client(), profile),
                profile.processId().map(MemberLog::shortened),
                Member.thread(id));
    }

    private static String shortened(String name) {
        return name.substring(0, Math.min(name.length(), MAX_CHARS));
    }

    private static Optional<Run> last(MemberHistory known, Predicate<Run> condition) {
        return known.runs().stream().filter(condition).max(Comparator.comparing(Run::end));
    }

    private static MemberHistory replace(MemberHistory known, Optional<Run> earlier, Run run) {
        List<Run> runs = new ArrayList<>(known.runs());
        earlier.ifPresent(runs::remove);
        runs.add(run);
        return new MemberHistory(runs, known.rejoins(), known.settled());
    }

    private static MemberHistory with(MemberHistory known, Rejoin rejoin) {
        return new MemberHistory(
                known.runs(),
                Stream.concat(known.rejoins().stream(), Stream.of(rejoin)).toList(),
                known.settled());
    }

    /** Extends the runs to the last heartbeats of their members, and forgets what is too old to be part of a loop. */
    public void update(String group) {
        if (groups.get(group) == null) {
            return;
        }
        Map<String, Instant> seen = fleet.membership(group).members().stream()
                .collect(Collectors.toMap(Member::id, Member::lastSeen, (one, other) -> one));
        Instant now = clock.instant();
        Predicate<Instant> isKept = time -> time.isAfter(now.minus(KEPT)) && !time.isAfter(now.plus(TOGETHER));
        change(
                group,
                known -> new MemberHistory(
                        known.runs().stream()
                                .map(run -> run.left().isPresent()
                                        ? run
                                        : run.until(seen.getOrDefault(run.member(), run.end()), run.left()))
                                .filter(run -> isKept.test(run.left().isPresent() ? run.end() : run.joined()))
                                .toList(),
                        known.rejoins().stream()
                                .filter(rejoin -> isKept.test(rejoin.time()))
                                .toList(),
                        isKept.test(known.settled()) ? known.settled() : Instant.EPOCH));
    }

    /** Notes that a group has got past the record that kept it in a loop. */
    public void settle(String group) {
        change(group, known -> new MemberHistory(known.runs(), known.rejoins(), clock.instant()));
    }

    private void change(String group, UnaryOperator<MemberHistory> change) {
        groups.compute(group, known -> {
            MemberHistory next = change.apply(Objects.requireNonNullElse(known, MemberHistory.NONE));
            return next.equals(MemberHistory.NONE) ? null : next;
        });
    }
}
