/** The built-in stores. They use the same plugin interface as any other store. */
@NullMarked
package dev.topoxy.filters.description.store;

import org.jspecify.annotations.NullMarked;
