/** Takes the pictures of the web page for the documentation. Run it with {@code scripts/run screenshots}. */
@NullMarked
package dev.topoxy.tools.screenshots;

import org.jspecify.annotations.NullMarked;
