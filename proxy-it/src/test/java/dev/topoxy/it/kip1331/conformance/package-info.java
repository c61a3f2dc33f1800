/**
 * Conformance tests that run the same scenarios at a native 4.4 broker with a plugin, and at the proxy with the same
 * plugin in front of an older broker. The responses must be equal, except for
 * {@link dev.topoxy.it.kip1331.conformance.KnownDifferences}.
 */
@NullMarked
package dev.topoxy.it.kip1331.conformance;

import org.jspecify.annotations.NullMarked;
