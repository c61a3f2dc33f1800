/** The demo: a broker, the proxy and Streams applications. */
@NullMarked
package dev.topoxy.tools.demo;

import org.jspecify.annotations.NullMarked;
