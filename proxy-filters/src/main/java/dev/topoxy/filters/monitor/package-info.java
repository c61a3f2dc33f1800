/** The assembly of a cluster's model, and {@link Applications}, from which all that is shown comes. */
@NullMarked
package dev.topoxy.filters.monitor;

import org.jspecify.annotations.NullMarked;
