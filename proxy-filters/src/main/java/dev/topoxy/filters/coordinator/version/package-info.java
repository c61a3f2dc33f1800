/**
 * Which topology each application runs: the one that its clients have pushed, that a pipeline has published, or that was
 * observed on the wire. Start at {@link GroupCatalog}.
 */
@NullMarked
package dev.topoxy.filters.coordinator.version;

import org.jspecify.annotations.NullMarked;
