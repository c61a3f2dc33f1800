/**
 * Finds risks: harm that has not begun. {@link dev.topoxy.monitor.judge.risk.RiskChecks} collects the facts, and
 * {@code RiskRules} turns them into a report.
 *
 * <p>To add a risk, add a {@link dev.topoxy.monitor.judge.risk.Risk.Kind}, a rule, an entry in {@code docs/risks.md}, and a test
 * that shows the loss with a real broker.
 */
@NullMarked
package dev.topoxy.monitor.judge.risk;

import org.jspecify.annotations.NullMarked;
