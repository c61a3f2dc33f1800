/**
 * What applications do outside of their group, and what brokers tell them. {@code ClientAttribution} finds the application of
 * a connection. Observers record the topics that it uses in {@code TopicUse}, and its errors and transactions in {@code
 * GroupErrors}. {@code TopicNames} resolves topic ids, and {@code TrafficTracker} connects these parts.
 */
@NullMarked
package dev.topoxy.monitor.observe.traffic;

import org.jspecify.annotations.NullMarked;
