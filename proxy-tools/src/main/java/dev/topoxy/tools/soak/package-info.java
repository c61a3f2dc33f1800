/** The long attack with hostile clients. */
@NullMarked
package dev.topoxy.tools.soak;

import org.jspecify.annotations.NullMarked;
