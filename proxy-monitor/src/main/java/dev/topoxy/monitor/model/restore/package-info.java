/**
 * Tracks what the restore consumers and global consumers of Kafka Streams fetch. Start with
 * {@link dev.topoxy.monitor.model.restore.ChangelogReaders}. {@code RestoreAssessment} works out which tasks or global
 * tables the fetches are for.
 */
@NullMarked
package dev.topoxy.monitor.model.restore;

import org.jspecify.annotations.NullMarked;
