/** Child processes, what can be measured of them, and the directories in which they work. */
@NullMarked
package dev.topoxy.testkit.process;

import org.jspecify.annotations.NullMarked;
