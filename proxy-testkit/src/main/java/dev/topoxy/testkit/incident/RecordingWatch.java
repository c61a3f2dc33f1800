package dev.topoxy.testkit.incident;

import dev.topoxy.monitor.recording.Mark;
import dev.topoxy.monitor.recording.Mark.Fault;
import dev.topoxy.monitor.recording.Mark.Quantity;
import dev.topoxy.monitor.recording.RecordingFiles;
import dev.topoxy.testkit.harness.ProxyApi;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;

/**
 * Writes the expectations of a script into a recording, and lets each phase last long enough for replays. What the live
 * proxy says only goes into the journal.
 */
final class RecordingWatch extends Watch {

    private static final Duration WARM_UP = Duration.ofSeconds(40);

    /** Time for which a fault stays after its bound, so that a proxy can restart in a replay and find it again. */
    private static final Duration HOLD = Duration.ofMinutes(2);

    /** Time for which a state must be right at the end of a phase. */
    private static final Duration MARGIN = Duration.ofSeconds(10);

    private static final Duration CALM_AFTER_END = Duration.ofSeconds(30);
    private static final Duration LOOK_INTERVAL = Duration.ofSeconds(10);

    private final Recorder recorder;
    private final TruthPoller poller;
    private final long bound;
    private final List<Mark> marks = new CopyOnWriteArrayList<>();
    private final Map<String, Long> forbiddenSince = new HashMap<>();

    /** The end of the last quiet period, which is also the start of the next quiet period or fault. */
    private long quietUntil;

    private long earliestEnd;

    /**
     * Starts a recording.
     *
     * @param bound promised time from the evidence to the diagnosis
     */
    RecordingWatch(Recorder recorder, ProxyApi proxy, TruthPoller poller, Duration bound) {
        super(recorder.application, proxy);
        this.recorder = recorder;
        this.poller = poller;
        this.bound = bound.toMillis();
        poller.add(recorder);
        DeclaredJobs.maxStopped(recorder.application).ifPresent(max -> marks.add(new Mark.Job(0, max.toMillis())));
    }

    @Override
    void warmUp() {
        expectQuiet(WARM_UP);
    }

    @Override
    public void awaitHealthy() {
        expectQuiet(Duration.ZERO);
        marks.add(new Mark.Healthy(quietUntil - MARGIN.toMillis(), quietUntil));
    }

    @Override
    public void expect(String kind, String... words) {
        hold(HOLD, true, kind, words);
    }

    @Override
    void expectLasting(String kind, String... words) {
        pass(EFFECTS);
        expect(kind, words);
    }

    @Override
    void expectOnce(String kind, String... words) {
        hold(MARGIN, false, kind, words);
    }

    private void hold(Duration afterBound, boolean lasts, String kind, String... words) {
        Instant evidence = Awaitility.await("the evidence")
                .atMost(Scene.PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(this::evidenceTime, Optional::isPresent)
                .orElseThrow();
        long at = recorder.time(evidence);
        passUntil(at + bound + afterBound.toMillis());
        marks.add(
                new Fault(quietUntil, at, bound, recorder.now(), lasts, List.of(kind), List.of(words), Mark.NO_OFFSET));
        earliestEnd = at + bound + HOLD.toMillis();
    }

    @Override
    void expectOffset(String topic, long offset) {
        Fault last = marks.stream()
                .filter(Fault.class::isInstance)
                .map(Fault.class::cast)
                .reduce((one, next) -> next)
                .orElseThrow();
        marks.set(
                marks.indexOf(last),
                new Fault(
                        last.began(),
                        last.at(),
                        last.bound(),
                        last.until(),
                        last.lasts(),
                        last.kinds(),
                        last.words(),
                        offset));
    }

    @Override
    void tolerateAlarms() {
        marks.add(
                new Fault(quietUntil, quietUntil, bound, recorder.now(), false, List.of(), List.of(), Mark.NO_OFFSET));
    }

    @Override
    void passFirstCycle(Duration time) {
        pass(time);
        quietUntil = recorder.now();
    }

    @Override
    void rhythm(Mark.Habit habit, Duration usualWait) {
        marks.add(new Mark.Rhythm(0, habit, usualWait.toMillis()));
    }

    @Override
    void inputChanges(String dropped, String added) {
        marks.add(new Mark.InputChange(recorder.now(), dropped, added));
    }

    @Override
    void expectEnd() {
        note("recovered");
        long recovery = recorder.now();
        marks.add(new Mark.Recovered(recovery));
        quietUntil = recovery + END_BOUND.toMillis();
        long end = quietUntil;
        expectQuiet(END_BOUND.plus(CALM_AFTER_END));
        marks.add(new Mark.Healthy(end, quietUntil));
        forgetEvidence();
    }

    /** The period begins where the last one has ended, or with the recording. */
    @Override
    void expectQuiet(Duration time) {
        pass(time);
        long start = quietUntil;
        for (Mark mark : List.copyOf(marks)) {
            if (mark instanceof Mark.Quiet before && before.until() == quietUntil) {
                start = before.at();
                marks.remove(before);
            }
        }
        quietUntil = recorder.now();
        marks.add(new Mark.Quiet(start, quietUntil));
    }

    @Override
    void expectNever(String kind) {
        forbiddenSince.putIfAbsent(kind, recorder.now());
    }

    @Override
    void expectFigure(Quantity quantity, double min, double max) {
        marks.add(new Mark.Figure(recorder.now(), quantity, min, max));
    }

    @Override
    void expectTasks(int running, int total) {
        expectFigure(Quantity.TASKS, total, total);
        expectFigure(Quantity.RUNNING_TASKS, running, running);
    }

    @Override
    void pass(Duration time) {
        passUntil(recorder.now() + time.toMillis());
    }

    private void passUntil(long end) {
        while (end - recorder.now() > LOOK_INTERVAL.toMillis()) {
            Scene.take(LOOK_INTERVAL);
            look();
        }
        Scene.take(Duration.ofMillis(Math.max(0, end - recorder.now())));
    }

    @Override
    void proxyRestarted(Instant stopped, List<Integer> instances) {
        marks.add(new Mark.ProxyRestart(recorder.time(stopped), recorder.now(), instances));
    }

    @Override
    public void note(String event) {
        super.note(event);
        marks.add(new Mark.Note(recorder.now(), event));
    }

    @Override
    public void finish() throws Exception {
        passUntil(earliestEnd);
        poller.remove(recorder);
        long length = recorder.now();
        forbiddenSince.forEach((kind, since) -> marks.add(new Mark.Never(since, length, kind)));
        RecordingFiles.PROJECT.write(recorder.finish(length, marks));
    }
}
