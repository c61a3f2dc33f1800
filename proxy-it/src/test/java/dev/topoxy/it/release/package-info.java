/** The archive and the image work, also beside a proxy of the last release. */
@NullMarked
package dev.topoxy.it.release;

import org.jspecify.annotations.NullMarked;
