/** Shows each loss that a risk warns of, with real brokers and applications. */
@NullMarked
package dev.topoxy.risk;

import org.jspecify.annotations.NullMarked;
