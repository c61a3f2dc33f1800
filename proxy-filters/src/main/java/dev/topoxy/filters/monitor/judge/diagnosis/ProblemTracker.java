package dev.topoxy.filters.monitor.judge.diagnosis;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.monitor.judge.diagnosis.InheritedProblems.Saved;
import dev.topoxy.filters.monitor.judge.diagnosis.InheritedProblems.Section;
import dev.topoxy.filters.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.filters.monitor.model.application.Application;
import dev.topoxy.filters.monitor.model.application.GroupOffsets;
import dev.topoxy.filters.monitor.model.application.PartitionOffsets.Trend;
import dev.topoxy.filters.monitor.model.application.Patience;
import dev.topoxy.filters.monitor.share.checkpoint.Checkpoints;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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

    private final BoundedMap<String, InheritedProblems> inherited;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private final List<Consumer<ProblemEvent>> listeners = new CopyOnWriteArrayList<>();
    private volatile Set<String> working = Set.of();

    public ProblemTracker(String cluster, HeapShare share, LongSupplier nanoTime) {
        histories = new BoundedMap<>(share, EXPIRY, nanoTime);
        lastVerdicts = new BoundedMap<>(share, EXPIRY, nanoTime);
        inherited = new BoundedMap<>(share, EXPIRY, nanoTime);
        this.nanoTime = nanoTime;
        startNanos = nanoTime.getAsLong();
        subscribe(new ProblemLog(cluster));
    }

    /** Keeps the reported problems across a restart. Those that are restored do not start again. */
    public void keepIn(Checkpoints checkpoints, InstantSource clock) {
        checkpoints.register(
                "problems", Section.class, this::save, (name, saved, savedAt) -> restore(name, saved, clock.instant()));
        subscribe(event -> checkpoints.saveSoon(event.application()));
    }

    private Optional<Section> save(String name) {
        ProblemHistory history = history(name);
        Optional<InheritedProblems> earlier = Optional.ofNullable(inherited.get(name));
        List<Saved> problems = history.reported().stream()
                .map(problem -> earlier.flatMap(each -> each.findOpen(problem))
                        .orElseGet(() -> new Saved(problem, history.time())))
                .toList();
        return problems.isEmpty() ? Optional.empty() : Optional.of(new Section(problems));
    }

    private void restore(String name, Section saved, Instant now) {
        InheritedProblems problems = InheritedProblems.of(saved).at(now);
        if (inherited.tryPut(name, problems) && !problems.open().isEmpty()) {
            histories.put(name, history(name).with(problems.openProblems(), now));
        }
    }

    /** Returns whether a problem was already reported before this proxy started, as far as its store tells. */
    public boolean wasReportedBefore(String application, Problem problem) {
        InheritedProblems earlier = inherited.get(application);
        return earlier != null && earlier.includes(problem);
    }

    /** Ends the problems that a deleted application had before the start. */
    public void deleted(String application) {
        inherited.remove(application);
    }

    public void subscribe(Consumer<ProblemEvent> listener) {
        listeners.add(listener);
    }

    /** Records the problems that an application has now, and tells the listeners what has changed. */
    public void update(Application application, List<Problem> diagnosed, Lineage lineage) {
        String name = application.name();
        List<Problem> found = withInherited(
                application,
                diagnosed.stream()
                        .filter(problem -> problem.kind() != Kind.STOPPED || !mayBeReconnecting(application))
                        .map(problem -> backdated(problem, application))
                        .toList());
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
        if (!before.reported().isEmpty() || !after.reported().isEmpty() || evidentlyWorks(application)) {
            lastVerdicts.tryPut(name, application.time());
        }
        if (after.isEmpty()) {
            histories.remove(name);
        } else {
            histories.put(name, after);
        }
        after.changesSince(before, name).forEach(event -> listeners.forEach(listener -> listener.accept(event)));
    }

    /** Returns whether silent members may only have lost their connections when this proxy restarted. */
    private boolean mayBeReconnecting(Application application) {
        return !application.membership().members().isEmpty() && !Patience.RESTART.isOverAfter(uptime());
    }

    private List<Problem> withInherited(Application application, List<Problem> found) {
        InheritedProblems before = inherited.get(application.name());
        if (before == null || before.open().isEmpty()) {
            return found;
        }
        // At first, the partitions of an instance that has not shown itself are missing.
        boolean seesAll = !application.instances().isPartial() || Patience.RESTART.isOverAfter(uptime());
        InheritedProblems after = before.after(application, found, seesAll && evidentlyWorks(application));
        inherited.put(application.name(), after);
        return Stream.concat(found.stream(), after.openProblems().stream()).toList();
    }

    /** If records have waited since before this proxy started, it has not seen their problem begin. */
    private Problem backdated(Problem problem, Application application) {

        return application
                .offsets()
                .age()
                .filter(age -> problem.kind().isAboutWaitingRecords() && age.compareTo(uptime()) > 0)
                .map(application.time()::minus)
                .filter(problem.since()::isAfter)
                .map(problem::startingAt)
                .orElse(problem);
    }

    private Duration uptime() {
        return Duration.ofNanos(nanoTime.getAsLong() - startNanos);
    }

    /** Returns whether an application works, and this proxy has run long enough to tell. */
    public boolean evidentlyWorks(Application application) {
        return Diagnosis.isWorking(application) && !mayHaveFallenBehind(application.offsets());
    }

    /** Records that were overdue at the start are no problem until the rules have had the time to measure their trend. */
    private boolean mayHaveFallenBehind(GroupOffsets offsets) {
        Duration watched = uptime().minus(Patience.COMMIT.duration());
        boolean wereThere = offsets.overdue().orElse(0) > 0
                && offsets.age().filter(age -> age.compareTo(watched) >= 0).isPresent();
        boolean shrinks = Trend.sum(offsets.partitions()).filter(Trend::shrinks).isPresent();
        return wereThere
                && !(shrinks ? Patience.TREND : Patience.FAR_BEHIND)
                        .isOverAfter(watched.minus(Patience.OVERDUE.duration()));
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
