/**
 * Store for several proxies. It keeps descriptions in a compacted topic that every proxy reads completely. Any proxy
 * can therefore return the description of any group.
 *
 * <p>The topic has these keys. The header {@code cluster} says whose a record is.
 *
 * <ul>
 *   <li>{@code topology:GROUP}: JSON with the group's descriptions, newest first; empty if the group was deleted.
 *   <li>{@code seen:GROUP}: the approximate time of its last heartbeat.
 *   <li>{@code timeline@CLUSTER_ID:GROUP}: its timeline, compressed; deleted a day after the last write.
 *   <li>{@code topology@CLUSTER_ID:GROUP} and {@code seen@CLUSTER_ID:GROUP}: as above, if another cluster or a damaged
 *       record has the plain key.
 * </ul>
 *
 * <p>A client gets its response once all in-sync replicas have the description. A proxy never replaces or deletes a
 * record that it cannot read. A starting proxy relays traffic while it reads the topic, and requests for descriptions
 * wait up to {@code plugin.timeout.ms}.
 *
 * <p>After failures, the delay between attempts doubles, with jitter: up to 10 seconds for a connection, and up to 2
 * minutes after a rejected login or a missing permission.
 */
@NullMarked
package dev.topoxy.filters.description.store.kafka;

import org.jspecify.annotations.NullMarked;
