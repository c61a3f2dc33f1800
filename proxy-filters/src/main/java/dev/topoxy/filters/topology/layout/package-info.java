/**
 * Says what Kafka makes of a topology: the tasks of each subtopology, the partitions that each internal topic needs, and
 * what keeps the application from running. {@link dev.topoxy.filters.topology.layout.TaskLayout} is the model. {@link
 * dev.topoxy.filters.topology.layout.Forecast} applies it to a topology description, which lacks some of its inputs.
 */
@NullMarked
package dev.topoxy.filters.topology.layout;

import org.jspecify.annotations.NullMarked;
