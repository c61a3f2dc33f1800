/**
 * The rules that find the problems of an application. Start at {@link Diagnosis}.
 *
 * <p>To add a problem:
 *
 * <ol>
 *   <li>Add its {@link Problem.Kind}, after the kinds that should take precedence over it.
 *   <li>Write a rule that finds the problem in a snapshot, with durations from {@code DiagnosisTimeouts}, and list it
 *       in {@link Diagnosis}.
 *   <li>Give the kind an entry in {@code docs/problems.md}, in the same order, and run {@code docs/generate}.
 *   <li>Write a script like those in {@code LoopIncidents}, and record it as {@code CONTRIBUTING.md} describes.
 * </ol>
 *
 * <p>{@code Advice} has the guidelines for the texts of problems.
 */
@NullMarked
package dev.topoxy.monitor.judge.diagnosis;

import org.jspecify.annotations.NullMarked;
