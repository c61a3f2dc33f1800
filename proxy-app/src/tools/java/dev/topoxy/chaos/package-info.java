/** Random failures of brokers, proxies and links under load. Run them with {@code scripts/chaos}. */
@NullMarked
package dev.topoxy.chaos;

import org.jspecify.annotations.NullMarked;
