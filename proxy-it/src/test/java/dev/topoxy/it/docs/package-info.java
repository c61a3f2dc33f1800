/** The commands and settings of the manual work as they are printed. */
@NullMarked
package dev.topoxy.it.docs;

import org.jspecify.annotations.NullMarked;
