/** Topoxy in front of an older broker handles topology descriptions as a native broker does. */
@NullMarked
package dev.topoxy.it.kip1331;

import org.jspecify.annotations.NullMarked;
