/** The example plugins build from the archive and work, as the manual says. */
@NullMarked
package dev.topoxy.it.plugins;

import org.jspecify.annotations.NullMarked;
