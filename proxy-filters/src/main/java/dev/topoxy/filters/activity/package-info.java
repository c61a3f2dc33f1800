/** What each thread of an application does or waits for, as far as its requests show. Start with {@link dev.topoxy.filters.activity.Activity}. */
@NullMarked
package dev.topoxy.filters.activity;

import org.jspecify.annotations.NullMarked;
