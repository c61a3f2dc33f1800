/** What Topoxy shows during an incident is true, and an application that is stuck is never healthy. */
@NullMarked
package dev.topoxy.it.health;

import org.jspecify.annotations.NullMarked;
