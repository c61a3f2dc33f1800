/** Starts real applications, and the cluster and the proxies around them. */
@NullMarked
package dev.topoxy.testkit.harness;

import org.jspecify.annotations.NullMarked;
