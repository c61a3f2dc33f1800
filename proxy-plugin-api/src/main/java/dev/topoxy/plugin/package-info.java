/** The public API for topology description plugins. All other Topoxy packages are internal. */
@NullMarked
package dev.topoxy.plugin;

import org.jspecify.annotations.NullMarked;
