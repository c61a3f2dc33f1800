/**
 * Reads and writes the frames, messages and fields of the Kafka protocol. Large frames are streamed chunk by chunk
 * instead of being buffered. Depends on no other package of the proxy.
 */
@NullMarked
package dev.topoxy.core.wire;

import org.jspecify.annotations.NullMarked;
