/**
 * The built-in description stores, which keep the history of each group's topology descriptions in memory, in files or
 * in a topic. Start at {@code HistoryStore}. {@code GroupDocumentJson} defines the stored format, and
 * {@code GroupLeases} decides how long a group is kept.
 *
 * <p>If a group disappears from the broker without a DeleteGroups request through the proxy, its description is still
 * shown until a member joins a new group with the same id. The new group starts without a current description, but
 * continues the old group's history.
 *
 * <p>The history also has the versions that Topoxy has rejected when it reviewed a deployment. Rejected versions are
 * never served to Kafka clients, and are never the target of a rollback.
 *
 * <p>The heap may be too small to index all groups. The {@code file} store still serves the description of a group that
 * is not indexed, but does not list the group or let it expire. The {@code kafka} store logs a warning, does not serve
 * the descriptions of such groups, and does not overwrite their records.
 */
@NullMarked
package dev.topoxy.filters.description.store;

import org.jspecify.annotations.NullMarked;
