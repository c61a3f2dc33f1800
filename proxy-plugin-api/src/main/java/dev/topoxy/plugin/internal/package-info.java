/** What the base class for plugins shares with the proxy. It is not part of the API, and may change in any release. */
@NullMarked
package dev.topoxy.plugin.internal;

import org.jspecify.annotations.NullMarked;
