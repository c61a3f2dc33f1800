/** The predictions and the steps for a change of a topic hold for real applications. */
@NullMarked
package dev.topoxy.it.topics;

import org.jspecify.annotations.NullMarked;
