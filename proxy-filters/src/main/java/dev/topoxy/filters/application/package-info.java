/**
 * What the proxy knows about each application, and what is wrong with it. Start at {@link Applications}: it combines
 * members, client metrics and deployments into an {@link Application}, a snapshot. The rules in {@link Diagnosis} find
 * {@link Problem}s in a snapshot, and {@link ProblemHistory} decides which of them have lasted long enough to report.
 * {@link GroupCatalog} lists the groups with their stored descriptions.
 *
 * <p>To add a problem, for example one that is based on an error code in Produce:
 *
 * <ol>
 *   <li>Get the evidence. Nothing here reads the wire: a {@code FieldObserver} in the package {@code group} reads the
 *       error code, and records it in the model of the group, which reaches this package as its {@code Membership}.
 *   <li>Add a {@link Problem.Kind} with its severity and delays. List it in {@code openapi.json} and in {@code
 *       docs/problems.md}.
 *   <li>Add a rule to {@link Diagnosis}. The API, the web page, {@code topoxy top} and the metrics then show the problem.
 * </ol>
 */
@NullMarked
package dev.topoxy.filters.application;

import org.jspecify.annotations.NullMarked;
