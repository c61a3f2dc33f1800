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
 * Decides which messages one webhook gets, by comparing the current problems of the applications with those that the
 * webhook has already been told about. Not thread-safe.
 *
 * <ol>
 *   <li>Only warnings and critical problems count. A problem has only ended when its application is known to be
 *       healthy.
 *   <li>A change is announced when it has lasted, together with the changes of the same kind in other applications.
 *   <li>If an outage or a delay of the brokers or of Topoxy hits several applications, they share one message for its
 *       start and one for its end.
 *   <li>A problem that began before this object was created is at most announced as ongoing, never as started.
 * </ol>
 */
public final class Announcer {

    /** An application whose status stays unknown for this long has probably been removed. */
    private static final Duration EXPIRY = Duration.ofDays(1);

    /**
     * What the model says about an application.
     *
     * @param problems the leading one first, without ignored ones
     * @param ignored the kinds of the problems that the configuration ignores
     * @param inherited tests whether an earlier process has sent a problem to this receiver, or must be assumed to have
     */
    public record ApplicationProblems(
            List<Problem> problems, Set<Kind> ignored, Predicate<Problem> inherited, boolean healthy) {}

    /**
     * What the receiver knows.
     *
     * @param nanos when it was told, which is the same for all applications of an outage
     */
    private record Told(Incident incident, long nanos) {}

    /**
     * A message that is not due yet.
     *
     * @param nanos since when there has been a reason for it
     * @param incident reserves the memory to remember it, without which it would be sent again and again
     */
    private record Waiting(Event event, long nanos, Incident incident) {}

    private record State(Optional<Told> told, Optional<Waiting> waiting) {

        static final State NONE = new State(Optional.empty(), Optional.empty());

        static State knowing(Incident incident, long nanos) {
            return new State(Optional.of(new Told(incident, nanos)), Optional.empty());
        }
    }

    /** A difference between an application and what the receiver knows. */
    private record Change(Event event, Incident incident, Optional<Told> told, Duration lasted) {

        /** Returns what the changes in one message have in common. */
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
        // The times of problems are rounded down as well.
        start = clock.instant().truncatedTo(ChronoUnit.SECONDS);
    }

    /**
     * Sends what is due. Call it every few seconds.
     *
     * @param suspects the applications that may have problems
     * @param send returns false if it cannot take a message now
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
     * Makes the next update send all waiting problems without delay, before the proxy stops. After a restart, the proxy
     * would assume that they have been sent.
     */
    void endSoon() {
        isEnding = true;
    }

    private Optional<Change> compare(String name, ApplicationProblems verdict) {
        Optional<Incident> incident = incidentOf(name, verdict.problems());
        State state =
                Objects.requireNonNullElse(incident.isPresent() ? states.use(name) : states.get(name), State.NONE);
        Optional<Told> told = state.told.filter(each -> !verdict.ignored().contains(each.incident.kind()));
        Optional<Event> event = incident.isPresent()
                ? eventOf(incident.get(), verdict.problems(), told)
                : told.filter(any -> verdict.healthy()).map(any -> Event.ENDED);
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

    private static Optional<Incident> incidentOf(String name, List<Problem> problems) {
        List<Problem> alarms = problems.stream()
                .filter(problem -> problem.kind().severity().compareTo(Severity.WARNING) <= 0)
                .toList();
        return alarms.stream()
                .map(problem -> problem.kind().severity())
                .min(Comparator.naturalOrder())
                .map(worst -> new Incident(name, worst, mostUrgent(alarms)));
    }

    /** A receiver that knows of a stop must still hear that it is about to lose data. */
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
            return Optional.of(incident.problem().since().isBefore(start) ? Event.ONGOING : Event.STARTED);
        }
        Incident known = told.get().incident;
        if (incident.isOutage()) {
            // Its partitions and errors change while brokers come and go.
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

    /** Sends changes of one topic, if one of them is due. */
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
        boolean isLastChance = isEnding && first.event != Event.ENDED;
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
            case ONGOING, TEST -> DiagnosisTimeouts.NEXT_MESSAGE;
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
     * Returns whether to announce a problem that began before this object was created. The previous process may have
     * ended before it could do so. Groups that stopped long before are left out, because many of them are abandoned.
     */
    private boolean isNews(Problem old, ApplicationProblems verdict) {
        boolean isAbandoned =
                old.kind() == Kind.STOPPED && DiagnosisTimeouts.BEFORE_START.hasPassed(old.since(), start);
        return !isAbandoned && !verdict.inherited.test(old);
    }

    private void remember(Change change, long nanos) {
        String name = change.incident.application();
        if (change.event == Event.ENDED) {
            states.remove(name);
        } else {
            states.put(name, State.knowing(change.incident, nanos));
        }
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(clock.nanoTime() - nanos);
    }
}
