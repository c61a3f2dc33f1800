/**
 * What the restore consumers and global consumers of Kafka Streams fetch. Start with {@link
 * dev.topoxy.monitor.model.restore.ChangelogReaders}. {@code RestoreAssessment} decides what it means.
 */
@NullMarked
package dev.topoxy.monitor.model.restore;

import org.jspecify.annotations.NullMarked;
