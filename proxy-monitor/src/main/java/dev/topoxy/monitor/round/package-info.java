/**
 * The periodic diagnosis of a cluster. In each round, {@link Diagnostician} takes a snapshot of each application from
 * {@link ApplicationSnapshots}, applies the rules of {@code judge}, and keeps the resulting {@link Verdict} in
 * {@link Verdicts}. {@link GroupLifecycle} decides when an application is stopped, deleted or forgotten.
 *
 * <p>Before the rules run, {@code OffsetSources} merges the offsets from all proxies, and picks the one proxy that
 * exports each partition's metrics. {@code GroupProgress} tracks how they change, {@code TimelinessAssessment} compares
 * that with the group's {@code LearnedBaselines} and {@code CatchUp}, and {@code OffsetContinuityCheck} finds skipped
 * or repeated records.
 *
 * <p>A rule marks each sentence of its {@code FindingText} as evidence, detail, next step or {@code Caution}, so that
 * no code has to parse it. {@code WaitingDiagnosis} reports the late records that no rule explains. Outside of the
 * {@code ObservedPeriod}, this proxy may have missed traffic, so rules ignore a missing heartbeat or commit.
 * {@code ProblemHistory} decides which problems to report, and {@code TimelineRecorder} turns each verdict into events.
 *
 * <p>After a restart, {@code Checkpoints} restores the last summaries of a stopped application, and the monitor treats
 * them like summaries from proxies that have left the fleet. After a restart or a pause, {@code ProblemTracker} keeps
 * reported problems open until new observations refute them.
 */
@NullMarked
package dev.topoxy.monitor.round;

import org.jspecify.annotations.NullMarked;
