/**
 * The built-in description stores, which keep the history of each group in memory, in files or in a topic. Start at
 * {@code HistoryStore}. {@code GroupDocumentJson} defines the stored format.
 *
 * <p>A group that disappears without being deleted through the proxy is shown until a new group with its id joins. That
 * one starts without a description, but continues the history. Rejected versions are never served to Kafka clients, and
 * are no target for a rollback.
 *
 * <p>If the heap is too small for a group, the {@code file} store still serves its file, but does not list the group or
 * let it expire. The {@code kafka} store omits such groups with a warning, and does not overwrite them.
 */
@NullMarked
package dev.topoxy.filters.description.store;

import org.jspecify.annotations.NullMarked;
