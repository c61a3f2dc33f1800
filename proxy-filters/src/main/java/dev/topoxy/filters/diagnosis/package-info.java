/**
 * What is wrong with an application. Start at {@link Diagnosis}.
 *
 * <p>To add a problem, add its {@link Problem.Kind}, and write a rule that finds it in a snapshot. Take the rule's
 * durations from {@code Patience}, and list the rule in {@link Diagnosis}. Then give the kind an entry in
 * {@code docs/problems.md}, and record an incident as {@code CONTRIBUTING.md} describes.
 */
@NullMarked
package dev.topoxy.filters.diagnosis;

import org.jspecify.annotations.NullMarked;
