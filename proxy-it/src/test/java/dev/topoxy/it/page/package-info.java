/** The web page shows the truth in a real browser, on a desktop and on a phone. */
@NullMarked
package dev.topoxy.it.page;

import org.jspecify.annotations.NullMarked;
