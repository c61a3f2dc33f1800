package dev.topoxy.monitor.replay;

import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.filters.testkit.VirtualTime.VirtualProcess;
import dev.topoxy.monitor.recording.Mark;
import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.recording.WireEvent;
import dev.topoxy.monitor.replay.Plan.Disturbance;
import dev.topoxy.monitor.testkit.CheckpointHistory;
import dev.topoxy.monitor.testkit.LastingRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Plays a recording to the proxies of a plan, on one thread, and checks what they show every few seconds. */
final class Replay {

    /** A proxy diagnoses every five seconds, so this misses no verdict. */
    private static final long LOOK_INTERVAL = 4_000;

    private record Step(long at, Runnable action) {}

    private final Tape tape;
    private final Recording recording;
    private final Plan plan;
    private final VirtualTime time;
    private final ReplayedClients clients;
    private final MemoryFleet fleet;
    private final ScriptedService lastingStore = new ScriptedService();
    private final List<ReplayedProxy> runs = new ArrayList<>();
    private final Laws laws;
    private final FigureLaws figures;
    private final TimelineLaws timelines;
    private final Expectations expectations;
    private final ExportCheck exports;
    private final RestartCheck restarts;
    private final DowntimeLaws downtimes;
    private final Journal journal;
    private final Consumer<Shown> onlooker;
    private final Optional<Neighbour> neighbour;

    /** The first violation of each type, in the order of time. */
    private final Map<Violation.Type, Violation> violations = new LinkedHashMap<>();

    private final Set<Violation.Type> brokenLaws = EnumSet.noneOf(Violation.Type.class);

    private Replay(Tape tape, Plan plan, Optional<Neighbour.Trouble> trouble, Consumer<Shown> onlooker) {
        this.onlooker = onlooker;
        neighbour = trouble.map(each -> new Neighbour(each, this::now));
        this.tape = tape;
        this.plan = plan;
        recording = tape.recording();
        time = new VirtualTime(recording.start());
        lastingStore.history = Optional.of(new CheckpointHistory(newRecords(), Optional.of(newRecords())));
        SplittableRandom random = new SplittableRandom(plan.seed());
        clients = new ReplayedClients(tape, random.split(), this::now);
        fleet = new MemoryFleet(recording, random.split(), this::now);
        Sight sight = new Sight(tape, plan, runs);
        laws = new Laws(tape, sight, violation -> {
            brokenLaws.add(violation.type());
            add(violation);
        });
        figures = new FigureLaws(tape, laws, sight, this::add);
        timelines = new TimelineLaws(recording, sight, this::add);
        expectations = new Expectations(tape, laws, sight, this::add);
        exports = new ExportCheck(recording, plan, sight, this::add);
        restarts = new RestartCheck(recording, plan, sight, this::add);
        downtimes = new DowntimeLaws(recording, plan, runs, this::add);
        journal = new Journal(recording, plan);
    }

    private LastingRecords newRecords() {
        return plan.isFleet() ? LastingRecords.likeTopic(time) : LastingRecords.likeFiles(time);
    }

    static Replay play(Tape tape, Plan plan) {
        return play(tape, plan, shown -> {});
    }

    /** Also passes on what each proxy shows every few seconds. */
    static Replay play(Tape tape, Plan plan, Consumer<Shown> onlooker) {
        return playUntil(tape.recording().length(), tape, plan, onlooker);
    }

    /** Leaves out the rest of the recording. */
    static Replay playUntil(long end, Tape tape, Plan plan, Consumer<Shown> onlooker) {
        return playUntil(end, new Replay(tape, plan, Optional.empty(), onlooker));
    }

    /** Adds a second application at each proxy that relays. */
    static Replay playBeside(Neighbour.Trouble trouble, Tape tape, Plan plan, Consumer<Shown> onlooker) {
        return playUntil(Long.MAX_VALUE, new Replay(tape, plan, Optional.of(trouble), onlooker));
    }

    private static Replay playUntil(long end, Replay replay) {
        try (var unused =
                new LoggedExceptions(text -> replay.add(new Violation(replay.now(), Violation.Type.EXCEPTION, text)))) {
            replay.run(Math.min(end, replay.recording.length()));
        } finally {
            replay.runs.forEach(ReplayedProxy::releaseThreads);
        }
        return replay;
    }

    List<Violation> violations() {
        return violations.values().stream()
                .filter(each -> each.type() != Violation.Type.VAGUE)
                .toList();
    }

    /** Returns the violations that the {@link Laws} have found by themselves. */
    Set<Violation.Type> brokenLaws() {
        return brokenLaws;
    }

    boolean isVague() {
        return violations.containsKey(Violation.Type.VAGUE);
    }

    Plan plan() {
        return plan;
    }

    Journal journal() {
        return journal;
    }

    /** Fails with the plan and the first wrong verdict. */
    void assertRight() {
        assertRight(List.of());
    }

    /** Like {@link #assertRight}, but with excuses, each of which must be needed. */
    void assertRight(List<Excuse> excuses) {
        List<Violation> found = violations().stream()
                .filter(each -> excuses.stream().noneMatch(excuse -> excuse.covers(each)))
                .toList();
        if (!found.isEmpty()) {
            List<Violation.Type> later =
                    found.stream().skip(1).map(Violation::type).toList();
            throw new AssertionError(plan + ": " + found.get(0) + (later.isEmpty() ? "" : " Later: " + later));
        }
        for (Excuse excuse : excuses) {
            if (violations().stream().noneMatch(excuse::covers)) {
                throw new AssertionError(plan + " no longer needs this excuse. Delete it: " + excuse.reason());
            }
        }
    }

    private long now() {
        return TimeUnit.NANOSECONDS.toMillis(time.nanoTime());
    }

    private void run(long end) {
        List<WireEvent> events = recording.events();
        int next = 0;
        for (Step step : steps(end)) {
            for (; next < events.size() && events.get(next).at() < step.at; next++) {
                advanceTo(events.get(next).at());
                clients.play(events.get(next));
            }
            advanceTo(step.at);
            step.action.run();
        }
        shown().forEach(timelines::check);
    }

    private void advanceTo(long at) {
        time.advance(Duration.ofMillis(at).minusNanos(time.nanoTime()));
    }

    private List<Step> steps(long end) {
        List<Step> steps = new ArrayList<>();
        IntStream.range(0, plan.proxies().size()).forEach(number -> steps.add(new Step(0, () -> start(number))));
        for (Disturbance disturbance : plan.disturbances()) {
            steps.add(new Step(disturbance.at(), () -> disturb(disturbance)));
            if (disturbance.type() != Disturbance.Type.PAUSE) {
                steps.add(new Step(disturbance.until(), () -> start(disturbance.proxy())));
            }
        }
        for (long at = LOOK_INTERVAL; at < recording.length(); at += LOOK_INTERVAL) {
            steps.add(new Step(at, () -> clients.checkFirstResponses(now())));
            steps.add(new Step(at, this::look));
        }
        // A verdict that is late by less than the interval is late, too.
        recording.marks(Mark.Fault.class).forEach(fault -> steps.add(new Step(fault.at() + fault.bound(), this::look)));
        recording
                .marks(Mark.Figure.class)
                .forEach(figure -> steps.add(new Step(
                        figure.at(), () -> shown().forEach(shown -> expectations.checkFigure(figure, shown)))));
        steps.removeIf(step -> step.at > end);
        steps.sort(Comparator.comparingLong(Step::at));
        return steps;
    }

    private void start(int number) {
        VirtualProcess process = time.newProcess();
        ReplayedProxy proxy = new ReplayedProxy(
                tape,
                plan,
                number,
                process,
                this::now,
                neighbour,
                model -> (plan.isFleet() ? model.fleet(fleet.connectorOf(process)) : model)
                        .descriptions(plan.store() == Plan.Store.MEMORY ? new ScriptedService() : lastingStore));
        runs.add(proxy);
        clients.proxyStarted(proxy);
    }

    private void disturb(Disturbance disturbance) {
        journal.add(
                now(),
                "# " + Plan.word(disturbance.type()) + " of " + plan.nameOf(disturbance.proxy()) + " until "
                        + Plan.seconds(disturbance.until()));
        ReplayedProxy proxy = running()
                .filter(each -> each.number() == disturbance.proxy())
                .findFirst()
                .orElseThrow();
        if (disturbance.type() == Disturbance.Type.PAUSE) {
            proxy.pause(Duration.ofMillis(disturbance.until() - disturbance.at()));
        } else {
            timelines.check(Shown.by(proxy, recording.name(), now()));
            proxy.end(disturbance.type() == Disturbance.Type.RESTART);
            clients.proxyEnded(proxy);
        }
    }

    private Stream<ReplayedProxy> running() {
        return runs.stream().filter(proxy -> proxy.runsAt(now()));
    }

    private List<Shown> shown() {
        return running()
                .filter(proxy -> !proxy.isPaused())
                .map(proxy -> Shown.by(proxy, recording.name(), now()))
                .toList();
    }

    private void look() {
        List<Shown> all = shown();
        all.forEach(journal::add);
        all.forEach(onlooker);

        all.forEach(laws::check);
        all.forEach(figures::check);
        all.forEach(timelines::note);
        all.forEach(expectations::check);
        all.forEach(restarts::check);
        all.forEach(downtimes::check);
        exports.check(now(), all);
    }

    private void add(Violation violation) {
        if (violations.putIfAbsent(violation.type(), violation) == null) {
            journal.add(violation.at(), "! " + violation);
        }
    }
}
