/** The risks and checks predict what really happens, and their fixes work as they are printed. */
@NullMarked
package dev.topoxy.it.advice;

import org.jspecify.annotations.NullMarked;
