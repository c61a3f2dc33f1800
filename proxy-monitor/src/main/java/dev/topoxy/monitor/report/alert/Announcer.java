package dev.topoxy.monitor.report.alert;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.judge.diagnosis.Problem.Severity;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.report.alert.Announcement.Event;
import dev.topoxy.monitor.report.alert.Announcement.Incident;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which messages one webhook gets. It compares the current problems of the applications with the problems that
 * the webhook has already been told about. Not thread-safe.
 *
 * <ol>
 *   <li>Only warnings and critical problems count. A problem has only ended when its application is known to be
 *       healthy or deleted.
 *   <li>A change is only announced after it has lasted for some seconds. Changes of the same kind in other applications
 *       go into the same message.
 *   <li>If the brokers are down or slow, or Topoxy is slow, all affected applications share one message for the start
 *       of the problem and one message for its end.
 *   <li>A problem that began before this object was created is never announced as started. If it is announced, it is
 *       called ongoing.
 * </ol>
 */
public final class Announcer {

    /** An application whose status stays unknown for this long has probably been removed. */
    private static final Duration EXPIRY = Duration.ofDays(1);

    /**
     * The current problems of an application, according to the diagnosis.
     *
     * @param problems the reported problems, the most important one first, without the ignored problems
     * @param ignored the kinds of the problems that the configuration ignores
     * @param inherited tests whether an earlier run of the proxy has sent a problem to this receiver, or must be
     *     assumed to have sent it
     */
    public record ApplicationProblems(
            List<Problem> problems,
            Set<Kind> ignored,
            Predicate<Problem> inherited,
            boolean healthy,
            boolean deleted) {}

    /**
     * The problem that the receiver was last told about for an application.
     *
     * @param nanos when the receiver was told. All applications of one outage have the same time.
     */
    private record Told(Incident incident, long nanos) {}

    /**
     * A message that is not due yet.
     *
     * @param nanos since when the message has been waiting
     * @param incident is kept here to reserve the memory for remembering the message after it is sent. A message that
     *     could not be remembered would be sent again and again.
     */
    private record Waiting(Event event, long nanos, Incident incident) {}

    private record State(Optional<Told> told, Optional<Waiting> waiting) {

        static final State NONE = new State(Optional.empty(), Optional.empty());

        static State knowing(Incident incident, long nanos) {
            return new State(Optional.of(new Told(incident, nanos)), Optional.empty());
        }
    }

    /** A difference between the current state of an application and what the receiver was last told. */
    private record Change(Event event, Incident incident, Optional<Told> told, Duration lasted) {

        /** Returns the key by which changes are grouped into one message. It has nothing to do with Kafka topics. */
        Object topic() {
            return event == Event.ONGOING ? event : List.of(event, incident.kind());
        }
    }

    private final BoundedMap<String, State> states;
    private final ModelClock clock;
    private final Instant start;
    private final long startNanos;
    private boolean isEnding;

    public Announcer(HeapShare share, ModelClock clock) {
        this.clock = clock;
        states = new BoundedMap<>(share, EXPIRY, clock::nanoTime);
        startNanos = clock.nanoTime();
        // Round down, because the start times of problems are rounded down to seconds, too.
        start = clock.instant().truncatedTo(ChronoUnit.SECONDS);
    }

    /**
     * Sends the messages that are due. Call this method every few seconds.
     *
     * @param suspects the applications that may have problems
     * @param send takes a message, or returns false if it cannot take one now
     */
    public void update(
            List<String> suspects, Function<String, ApplicationProblems> verdicts, Predicate<Announcement> send) {
        Set<String> names = new TreeSet<>(suspects);
        names.addAll(states.keys());
        Map<Object, List<Change>> topics = new LinkedHashMap<>();
        for (String name : names) {
            compare(name, verdicts.apply(name))
                    .ifPresent(change -> topics.computeIfAbsent(change.topic(), any -> new ArrayList<>())
                            .add(change));
        }
        topics.values().forEach(changes -> announce(changes, send));
    }

    /**
     * Makes the next update send all waiting problems without delay. Call this method before the proxy stops, because
     * after a restart the proxy assumes that these problems have been sent.
     */
    void endSoon() {
        isEnding = true;
    }

    private Optional<Change> compare(String name, ApplicationProblems verdict) {
        Optional<Incident> incident = incidentOf(name, verdict.problems());
        State state =
                Objects.requireNonNullElse(incident.isPresent() ? states.use(name) : states.get(name), State.NONE);
        Optional<Told> told = state.told
                .filter(each -> !verdict.ignored().contains(each.incident.kind()))
                .filter(each -> !verdict.deleted() || wasSent(each));
        Optional<Event> event = incident.isPresent()
                ? eventOf(incident.get(), verdict.problems(), told)
                : told.filter(any -> verdict.healthy() || verdict.deleted())
                        .map(any -> verdict.deleted() ? Event.DELETED : Event.ENDED);
        if (event.equals(Optional.of(Event.ONGOING))
                && !isNews(incident.orElseThrow().problem(), verdict)) {
            states.tryPut(name, State.knowing(incident.orElseThrow(), startNanos));
            return Optional.empty();
        }
        Optional<Waiting> waiting = event.map(next -> new Waiting(
                next,
                state.waiting
                        .filter(same -> same.event == next)
                        .map(Waiting::nanos)
                        .orElseGet(clock::nanoTime),
                incident.orElseGet(() -> told.orElseThrow().incident)));
        State next = new State(told, waiting);
        if (next.equals(State.NONE)) {
            states.remove(name);
        } else if (!next.equals(state) && !states.tryPut(name, next)) {
            return Optional.empty();
        }
        return waiting.map(each -> new Change(each.event, each.incident, told, since(each.nanos)));
    }

    /**
     * Returns false if the receiver is only assumed to know a problem. Such groups are often abandoned, and their
     * expiry is no news.
     */
    private boolean wasSent(Told told) {
        return told.nanos != startNanos;
    }

    private static Optional<Incident> incidentOf(String name, List<Problem> problems) {
        List<Problem> alarms = problems.stream()
                .filter(problem -> problem.kind().severity().compareTo(Severity.WARNING) <= 0)
                .toList();
        return alarms.stream()
                .map(problem -> problem.kind().severity())
                .min(Comparator.naturalOrder())
                .map(worst -> new Incident(
                        name,
                        worst,
                        mostUrgent(alarms),
                        problems.stream()
                                .filter(problem -> !problem.caution().isEmpty())
                                .toList()));
    }

    /**
     * Returns the problem to announce. An imminent loss of data takes precedence over the first problem, unless that
     * problem is already a loss or repeat of records. For example, a receiver that knows about a stop must still hear
     * that data is about to be lost.
     */
    private static Problem mostUrgent(List<Problem> alarms) {
        Problem leading = alarms.get(0);
        return leading.kind().leavesHarm()
                ? leading
                : alarms.stream()
                        .filter(problem -> problem.kind() == Kind.LOSS_AHEAD)
                        .findFirst()
                        .orElse(leading);
    }

    private Optional<Event> eventOf(Incident incident, List<Problem> problems, Optional<Told> told) {
        if (told.isEmpty()) {
            return Optional.of(incident.problem().estimatedStart().isBefore(start) ? Event.ONGOING : Event.STARTED);
        }
        Incident known = told.get().incident;
        if (incident.isOutage()) {
            // Only compare the kind and the severity. The partitions and errors of an outage change while brokers come
            // and go.
            return isCoveredBy(incident, known) ? Optional.empty() : Optional.of(Event.STARTED);
        }
        boolean isSame = incident.kind() == known.kind() && problems.stream().anyMatch(known.problem()::isSameAs);
        return isSame && !isWorse(incident, known) ? Optional.empty() : Optional.of(Event.CHANGED);
    }

    private static boolean isCoveredBy(Incident outage, Incident known) {
        return outage.kind() == known.kind() && !isWorse(outage, known);
    }

    private static boolean isWorse(Incident incident, Incident known) {
        return incident.severity().compareTo(known.severity()) < 0;
    }

    /** Sends one message for a group of similar changes, if any of them is due. */
    private void announce(List<Change> changes, Predicate<Announcement> send) {
        Change first = changes.get(0);
        if (first.event == Event.STARTED && first.incident.isOutage()) {
            Optional<Told> outage = outages()
                    .filter(told -> changes.stream().allMatch(change -> isCoveredBy(change.incident, told.incident)))
                    .filter(told -> !DiagnosisTimeouts.SAME_OUTAGE.isOverAfter(since(told.nanos)))
                    .findAny();
            if (outage.isPresent()) {
                changes.forEach(change -> remember(change, outage.get().nanos));
                return;
            }
        }
        boolean isLastChance = isEnding && !first.event.isEnd();
        if (!isLastChance
                && changes.stream()
                        .noneMatch(change -> timeoutFor(change, changes).isOverAfter(change.lasted))) {
            return;
        }
        List<Incident> incidents = changes.stream()
                .map(Change::incident)
                .sorted(Comparator.comparing(Incident::severity))
                .toList();
        if (send.test(new Announcement(first.event, clock.instant(), incidents))) {
            long now = clock.nanoTime();
            changes.forEach(change -> remember(change, now));
        }
    }

    private DiagnosisTimeouts timeoutFor(Change change, List<Change> together) {
        Incident incident = change.incident;
        return switch (change.event) {
            case STARTED ->
                incident.kind().isSymptom() ? DiagnosisTimeouts.SYMPTOM_MESSAGE : DiagnosisTimeouts.FIRST_MESSAGE;
            case CHANGED -> {
                Incident known = change.told.orElseThrow().incident;
                boolean isUrgent = isWorse(incident, known)
                        || incident.kind() == Kind.LOSS_AHEAD
                        || known.kind().isEffectOf(incident.kind());
                yield isUrgent ? DiagnosisTimeouts.FIRST_MESSAGE : DiagnosisTimeouts.NEXT_MESSAGE;
            }
            case ENDED ->
                incident.isOutage() && !isOverForAll(change, together)
                        ? DiagnosisTimeouts.SAME_OUTAGE
                        : DiagnosisTimeouts.NEXT_MESSAGE;
            case DELETED, ONGOING, TEST -> DiagnosisTimeouts.NEXT_MESSAGE;
        };
    }

    private boolean isOverForAll(Change end, List<Change> ends) {
        Set<String> recovered =
                ends.stream().map(change -> change.incident.application()).collect(Collectors.toSet());
        return outages()
                .filter(told -> told.nanos == end.told.orElseThrow().nanos)
                .allMatch(told -> recovered.contains(told.incident.application()));
    }

    private Stream<Told> outages() {
        return states.entries().stream()
                .flatMap(entry -> entry.getValue().told.stream())
                .filter(told -> told.incident.isOutage());
    }

    /**
     * Returns whether to announce a problem that began before this object was created. The previous run of the proxy
     * may have ended before it could announce the problem. Groups that stopped long ago are left out, because many of
     * them are abandoned.
     */
    private boolean isNews(Problem old, ApplicationProblems verdict) {
        boolean isAbandoned =
                old.kind() == Kind.STOPPED && DiagnosisTimeouts.BEFORE_START.hasPassed(old.estimatedStart(), start);
        return !isAbandoned && !verdict.inherited.test(old);
    }

    private void remember(Change change, long nanos) {
        String name = change.incident.application();
        if (change.event.isEnd()) {
            states.remove(name);
        } else {
            states.put(name, State.knowing(change.incident, nanos));
        }
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(clock.nanoTime() - nanos);
    }
}
