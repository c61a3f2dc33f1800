/** The entry point of the program, which runs the proxy or one of the commands. */
@NullMarked
package dev.topoxy.app;

import org.jspecify.annotations.NullMarked;
