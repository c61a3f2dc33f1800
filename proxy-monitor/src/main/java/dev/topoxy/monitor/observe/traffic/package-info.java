/**
 * Tracks the topics that applications use, and the errors, throttling and transaction results that they get from
 * brokers. {@code ClientAttribution} finds the application of a connection. {@code TopicUse} holds the topics of an
 * application, and {@code GroupErrors} holds its errors and transactions. {@code TopicNames} resolves topic ids, and
 * {@code TrafficTracker} connects these parts.
 */
@NullMarked
package dev.topoxy.monitor.observe.traffic;

import org.jspecify.annotations.NullMarked;
