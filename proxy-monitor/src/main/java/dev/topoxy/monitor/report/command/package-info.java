/**
 * Collects the facts for the answers of the commands {@code topic}, {@code check-protocol} and {@code audit}. Unlike a
 * verdict, such an answer is worked out for one request, and may wait for the brokers.
 */
@NullMarked
package dev.topoxy.monitor.report.command;

import org.jspecify.annotations.NullMarked;
