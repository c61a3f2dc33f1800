/** TCP links that a test can cut, delay or watch. */
@NullMarked
package dev.topoxy.testkit.link;

import org.jspecify.annotations.NullMarked;
