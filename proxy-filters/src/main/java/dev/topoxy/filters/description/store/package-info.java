/**
 * The built-in description stores, which keep the history of each group in memory, in files or in a topic. Start at
 * {@code HistoryStore}. {@code GroupDocumentJson} defines the stored format.
 */
@NullMarked
package dev.topoxy.filters.description.store;

import org.jspecify.annotations.NullMarked;
