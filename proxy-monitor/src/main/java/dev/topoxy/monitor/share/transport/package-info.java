/**
 * Carries the messages between proxies in a Kafka topic, next to the topic that holds the topology descriptions.
 * {@code FleetLayout} explains the partitions. A proxy that reads all groups but has nothing to send writes an empty
 * record, so that it notices if the topic stops accepting writes.
 */
@NullMarked
package dev.topoxy.monitor.share.transport;

import org.jspecify.annotations.NullMarked;
