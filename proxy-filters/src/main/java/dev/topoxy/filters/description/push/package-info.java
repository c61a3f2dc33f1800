/** Decides which member is asked for its description, and when. Start at {@code GroupPushState}. */
@NullMarked
package dev.topoxy.filters.description.push;

import org.jspecify.annotations.NullMarked;
