/**
 * The {@code kafka} description store, which several proxies can share. It keeps topology descriptions in a compacted
 * topic that every proxy reads completely. Any proxy can therefore return the description of any group.
 *
 * <p>The record header {@code cluster} names the Kafka cluster that a record belongs to. The topic has these keys:
 *
 * <ul>
 *   <li>{@code topology:GROUP}: JSON with the group's descriptions, newest first; a tombstone if the group was deleted.
 *   <li>{@code seen:GROUP}: the approximate time of the group's last heartbeat.
 *   <li>{@code timeline@CLUSTER_ID:GROUP}: the compressed timeline of the group's events; deleted a day after the last
 *       write.
 *   <li>{@code checkpoint@CLUSTER_ID:GROUP}: the state that Topoxy's application monitor restores after a restart.
 *   <li>{@code topology@CLUSTER_ID:GROUP} and {@code seen@CLUSTER_ID:GROUP}: used instead of the first two keys if
 *       {@code topology:GROUP} belongs to another cluster or has a damaged record.
 *   <li>{@code clock}: a tombstone that a proxy writes to learn the broker's time, before it deletes anything.
 * </ul>
 *
 * <p>The header {@code summary} of a {@code topology} record repeats its ids and times, so that the JSON is only parsed
 * when somebody asks for the group.
 *
 * <p>The timestamp and the header {@code retention} of a group's latest {@code topology} or {@code seen} record are its
 * {@link dev.topoxy.filters.description.store.Lease}.
 *
 * <p>A client that sends a description gets its response once all in-sync replicas have the description. A proxy never
 * replaces or deletes a record that it cannot read. A starting proxy already relays traffic while it reads the topic.
 * During that time, requests for descriptions wait up to {@code plugin.timeout.ms}.
 *
 * <p>After failures, the delay between attempts doubles, with jitter: up to 10 seconds for a connection, and up to 2
 * minutes after a rejected login or a missing permission.
 */
@NullMarked
package dev.topoxy.filters.description.store.kafka;

import org.jspecify.annotations.NullMarked;
