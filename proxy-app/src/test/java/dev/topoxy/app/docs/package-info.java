/** Finds the examples of the manual, and checks the parts of it that are generated from the code. */
@NullMarked
package dev.topoxy.app.docs;

import org.jspecify.annotations.NullMarked;
