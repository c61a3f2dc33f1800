/**
 * Finds risks, which are conditions that can harm an application but have not done so yet.
 * {@link dev.topoxy.monitor.judge.risk.RiskChecks} queries the brokers for the necessary data, and {@code RiskRules}
 * turns the data into a report.
 *
 * <p>To add a risk, add a {@link dev.topoxy.monitor.judge.risk.Risk.Kind}, a rule, an entry in {@code docs/risks.md},
 * and a test that shows the loss with a real broker.
 *
 * <p>The settings of an application's topics are read again every minute, and their sizes every ten minutes.
 */
@NullMarked
package dev.topoxy.monitor.judge.risk;

import org.jspecify.annotations.NullMarked;
