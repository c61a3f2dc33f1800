/**
 * The Kafka protocol: frames, which are streamed unless they are small, and the messages and fields in them. Depends on no
 * other package of the proxy.
 */
@NullMarked
package dev.topoxy.core.wire;

import org.jspecify.annotations.NullMarked;
