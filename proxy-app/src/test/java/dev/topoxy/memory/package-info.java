/** Tests of a proxy process whose clients use up its heap, its direct memory or its file descriptors. */
@NullMarked
package dev.topoxy.memory;

import org.jspecify.annotations.NullMarked;
