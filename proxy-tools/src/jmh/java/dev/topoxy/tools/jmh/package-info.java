/** Microbenchmarks of the relay and the filters. Run them with {@code scripts/jmh}. */
package dev.topoxy.tools.jmh;
