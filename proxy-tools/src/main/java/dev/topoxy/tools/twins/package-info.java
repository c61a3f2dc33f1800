/** Generated changes of real applications, each beside an unchanged twin. */
@NullMarked
package dev.topoxy.tools.twins;

import org.jspecify.annotations.NullMarked;
