/** Microbenchmarks of the relay and the filters. Run them with {@code scripts/run jmh}. */
package dev.topoxy.tools.jmh;
