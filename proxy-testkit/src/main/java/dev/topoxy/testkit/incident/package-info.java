/** Incidents with real applications, and the diagnosis that Topoxy must show for each. */
@NullMarked
package dev.topoxy.testkit.incident;

import org.jspecify.annotations.NullMarked;
