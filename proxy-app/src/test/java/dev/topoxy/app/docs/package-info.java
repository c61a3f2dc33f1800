/** Runs the commands and configurations in the user documentation with real tools. */
@NullMarked
package dev.topoxy.app.docs;

import org.jspecify.annotations.NullMarked;
