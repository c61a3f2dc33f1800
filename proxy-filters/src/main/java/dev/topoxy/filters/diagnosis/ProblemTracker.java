package dev.topoxy.filters.diagnosis;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.application.Application;
import dev.topoxy.filters.diagnosis.Problem.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The results of the diagnoses of one cluster. One thread updates them, while others read. */
public final class ProblemTracker {

    private static final Duration EXPIRY = Duration.ofHours(1);

    private final BoundedMap<String, ProblemHistory> histories;

    /** When each application was last shown as healthy or with problems, and not as unknown. */
    private final BoundedMap<String, Instant> lastVerdicts;

    private final List<Consumer<ProblemEvent>> listeners = new CopyOnWriteArrayList<>();
    private volatile Set<String> working = Set.of();

    public ProblemTracker(String cluster, HeapShare share, LongSupplier nanoTime) {
        histories = new BoundedMap<>(share, EXPIRY, nanoTime);
        lastVerdicts = new BoundedMap<>(share, EXPIRY, nanoTime);
        subscribe(new ProblemLog(cluster));
    }

    public void subscribe(Consumer<ProblemEvent> listener) {
        listeners.add(listener);
    }

    /** Records the problems that an application has now, and tells the listeners what has changed. */
    public void update(Application application, List<Problem> found, Lineage lineage) {
        String name = application.name();
        ProblemHistory before = history(name);
        boolean catchingUp = Diagnosis.followsPause(application);
        // While facts are missing, nothing shows that a problem has ended.
        Stream<Problem> kept = Stream.concat(before.reported().stream(), before.ignored().stream())
                .filter(problem -> !application.observed().isComplete()
                        && found.stream().noneMatch(other -> other.kind() == problem.kind()));
        ProblemHistory after = before.after(
                Stream.concat(found.stream(), kept)

                        // An event is no illusion of the pause, and may be over before the others are reported again.
                        .filter(problem -> !catchingUp
                                || problem.kind().isEvent()
                                || before.find(problem).isPresent())
                        .map(problem -> problem.kind().delaysOthers()
                                ? problem.affecting(before.find(problem)
                                        .map(entry -> entry.problem().affects())
                                        .orElseGet(() -> lineage.affectedBy(name)))
                                : problem)
                        .toList(),
                earliestStart(application),
                application.norm(),
                application.time());
        if (!before.reported().isEmpty() || !after.reported().isEmpty() || Diagnosis.isWorking(application)) {
            lastVerdicts.tryPut(name, application.time());
        }
        if (after.isEmpty()) {
            histories.remove(name);
        } else {
            histories.put(name, after);
        }
        after.changesSince(before, name).forEach(event -> listeners.forEach(listener -> listener.accept(event)));
    }

    /** Returns the time of the diagnosis after the last verdict. An earlier start would contradict that verdict. */
    private Instant earliestStart(Application application) {
        Instant verdict = lastVerdicts.get(application.name());
        return verdict == null
                ? Instant.EPOCH
                : Collections.min(List.of(verdict.plus(Application.INTERVAL), application.time()));
    }

    private ProblemHistory history(String application) {
        return Objects.requireNonNullElse(histories.get(application), ProblemHistory.NONE);
    }

    /** Returns the problems of an application, the leading one first. */
    public List<Problem> reported(String application) {
        return history(application).reported();
    }

    /** Returns the problems of an application that its operator has declared normal. They cause no events. */
    public List<Problem> ignored(String application) {
        return history(application).ignored();
    }

    public List<Kind> exported(String application) {
        return history(application).exported();
    }

    /** Returns the applications that have problems to export. */
    public List<String> applications() {
        return histories.keys();
    }

    public Map<Kind, Integer> counts(Predicate<String> applications) {
        Map<Kind, Integer> counts = new EnumMap<>(Kind.class);
        histories.entries().stream()
                .filter(entry -> applications.test(entry.getKey()))
                .forEach(entry -> entry.getValue().exported().forEach(kind -> counts.merge(kind, 1, Integer::sum)));
        return counts;
    }

    /** Replaces the applications that evidently process their records, or have none waiting. */
    public void working(Set<String> applications) {
        working = applications;
    }

    public boolean isWorking(String application) {
        return working.contains(application);
    }
}
