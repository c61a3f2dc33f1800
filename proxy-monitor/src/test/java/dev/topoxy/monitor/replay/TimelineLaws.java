package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.recording.WireEvent;
import dev.topoxy.monitor.report.timeline.TimelineEvent;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Category;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * What holds for the timeline of each proxy at the end of its run, in every plan. Times are in milliseconds.
 *
 * <ol>
 *   <li>A member has only joined or left at a time at which a client has asked for that. A member that had
 *       disappeared can also come back with a heartbeat.
 *   <li>A gateway or viewer that nothing has disturbed has the first join.
 *   <li>Each alarm that the proxy has shown is still there.
 * </ol>
 */
final class TimelineLaws {

    /** A join can wait for a rebalance, and a request for a paused proxy. */
    private static final long LONGEST_WAIT = 65_000;

    private static final long MARGIN = 2_000;

    private static final Set<ApiKeys> HEARTBEATS = Set.of(
            ApiKeys.HEARTBEAT,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.SHARE_GROUP_HEARTBEAT,
            ApiKeys.STREAMS_GROUP_HEARTBEAT);

    private record Request(Category type, long at) {}

    private final Recording recording;
    private final Sight sight;
    private final Consumer<Violation> violations;
    private final List<Request> requests = new ArrayList<>();
    private final Map<ReplayedProxy, Set<String>> alarms = new HashMap<>();
    private final List<Long> heartbeats = new ArrayList<>();

    TimelineLaws(Recording recording, Sight sight, Consumer<Violation> violations) {
        this.recording = recording;
        this.sight = sight;
        this.violations = violations;
        for (WireEvent event : recording.events()) {
            if (event instanceof WireEvent.Request request) {
                changeAskedBy(request).ifPresent(type -> requests.add(new Request(type, request.at())));
                if (HEARTBEATS.contains(request.api())) {
                    heartbeats.add(request.at());
                }
            } else if (event instanceof WireEvent.Response response && response.api() == ApiKeys.JOIN_GROUP) {
                // The broker holds a classic join until the rebalance ends.
                requests.add(new Request(Category.JOINED, response.at()));
            }
        }
    }

    private static Optional<Category> changeAskedBy(WireEvent.Request request) {
        return switch (request.api()) {
            case JOIN_GROUP -> Optional.of(Category.JOINED);
            case LEAVE_GROUP -> Optional.of(Category.LEFT);
            case CONSUMER_GROUP_HEARTBEAT ->
                changeAt(((ConsumerGroupHeartbeatRequestData) request.body()).memberEpoch());
            case SHARE_GROUP_HEARTBEAT -> changeAt(((ShareGroupHeartbeatRequestData) request.body()).memberEpoch());
            case STREAMS_GROUP_HEARTBEAT -> changeAt(((StreamsGroupHeartbeatRequestData) request.body()).memberEpoch());
            default -> Optional.empty();
        };
    }

    private static Optional<Category> changeAt(int epoch) {
        return epoch > 0 ? Optional.empty() : Optional.of(epoch == 0 ? Category.JOINED : Category.LEFT);
    }

    void note(Shown shown) {
        shown.alarms()
                .forEach(alarm -> alarms.computeIfAbsent(shown.proxy(), first -> new HashSet<>())
                        .add(alarm.kind().name()));
    }

    /** Call it with the last that a proxy shows. */
    void check(Shown shown) {
        List<TimelineEvent> events = shown.proxy()
                .applications()
                .timeline(recording.name())
                .map(found -> found.timeline().events())
                .orElse(List.of());
        events.stream()
                .filter(event -> event.type() == Category.JOINED || event.type() == Category.LEFT)
                .filter(event -> !Stream.of(event.time(), event.last())
                        .allMatch(time -> wasAsked(event.type(), time) || hasContinued(event, time, events)))
                .forEach(event -> violations.accept(shown.violates(
                        Violation.Type.INVENTED_EVENT,
                        "no event at " + Plan.seconds(millis(event.time())) + " that says: "
                                + event.account().title())));
        if (sight.hasSeenAllMembers(shown) && events.stream().noneMatch(event -> event.type() == Category.JOINED)) {
            violations.accept(shown.violates(Violation.Type.MISSING_EVENT, "a join on its timeline"));
        }
        alarms.getOrDefault(shown.proxy(), Set.of()).stream()
                .filter(kind -> events.stream().noneMatch(event -> event.kind().equals(kind)))
                .forEach(kind ->
                        violations.accept(shown.violates(Violation.Type.MISSING_EVENT, kind + " on its timeline")));
    }

    private boolean wasAsked(Category type, Instant time) {
        long at = millis(time);
        return requests.stream()
                .anyMatch(request ->
                        request.type == type && at - LONGEST_WAIT <= request.at && request.at <= at + MARGIN);
    }

    /** Returns whether an event is a return by a heartbeat, on a timeline that shows a disappearance. */
    private boolean hasContinued(TimelineEvent event, Instant time, List<TimelineEvent> events) {
        long at = millis(time);
        return event.kind().equals("RETURNED")
                && events.stream().anyMatch(other -> other.type() == Category.TIMED_OUT)
                && heartbeats.stream().anyMatch(sent -> at - LONGEST_WAIT <= sent && sent <= at + MARGIN);
    }

    private long millis(Instant time) {
        return Duration.between(recording.start(), time).toMillis();
    }
}
