/**
 * What the proxy knows about each application, and what is wrong with it. Start at {@link Applications}: it combines
 * members, client metrics and deployments into an {@link Application}, a snapshot. The rules in {@link Diagnosis} find
 * {@link Problem}s in a snapshot, and {@link ProblemHistory} decides which of them have lasted long enough to report.
 * {@link GroupCatalog} lists the groups with their stored descriptions.
 *
 * <p>A problem that is based on an error code, for example in Produce, is an entry in {@code ErrorCatalog}, which {@code
 * ErrorDiagnosis} applies. To add a problem with other evidence:
 *
 * <ol>
 *   <li>Get the evidence. Nothing here reads the wire: an observer in a lower package, such as {@code traffic}, keeps it
 *       in a snapshot, which is a part of {@link Application}.
 *   <li>Add a {@link Problem.Kind} above its effects. List it in {@code openapi.json} and in {@code docs/problems.md}.
 *   <li>Add a rule to {@link Diagnosis}. The API, the web page, {@code topoxy top} and the metrics then show the problem.
 * </ol>
 */
@NullMarked
package dev.topoxy.filters.application;

import org.jspecify.annotations.NullMarked;
