/**
 * Decides which member of a streams group is asked for its topology description, and when. Start at
 * {@code GroupPushState}. {@code DescriptionCheck} keeps the stored description that of a running version.
 */
@NullMarked
package dev.topoxy.filters.description.push;

import org.jspecify.annotations.NullMarked;
