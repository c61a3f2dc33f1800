/** Microbenchmarks of the relay and the filters. Run them with {@code proxy-app/jmh}. */
package dev.topoxy.jmh;
