/** The chart and the guides for Kubernetes work in a real cluster, with real pods. */
@NullMarked
package dev.topoxy.it.kubernetes;

import org.jspecify.annotations.NullMarked;
