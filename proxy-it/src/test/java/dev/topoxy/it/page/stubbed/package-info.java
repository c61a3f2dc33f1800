/** Tests of the web page over the real API and an invented application. They need no broker. */
@NullMarked
package dev.topoxy.it.page.stubbed;

import org.jspecify.annotations.NullMarked;
