package dev.topoxy.monitor.judge.diagnosis;

import java.time.Instant;

/**
 * A reported problem, with what is known about its time.
 *
 * @param foundAt when a rule last found the problem, and wrote its texts
 * @param lastedUntil until when the problem is taken to have lasted. A problem stays reported for a while after that, in
 *     case it comes back.
 */
public record OpenProblem(Problem problem, Instant foundAt, Instant lastedUntil) {}
