/** Tests of topology descriptions with real brokers and clients of each supported release. */
@NullMarked
package dev.topoxy.description;

import org.jspecify.annotations.NullMarked;
