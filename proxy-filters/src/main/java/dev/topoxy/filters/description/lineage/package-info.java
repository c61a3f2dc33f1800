/**
 * Exports stored topology descriptions to a data catalog as OpenLineage events over HTTP. Clients are not affected if
 * the catalog is slow, rejects events or is unavailable.
 */
@NullMarked
package dev.topoxy.filters.description.lineage;

import org.jspecify.annotations.NullMarked;
