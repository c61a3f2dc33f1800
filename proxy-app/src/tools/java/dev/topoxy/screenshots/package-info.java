/** Takes the pictures of the web page for the documentation. Run it with {@code proxy-app/screenshots}. */
@NullMarked
package dev.topoxy.screenshots;

import org.jspecify.annotations.NullMarked;
