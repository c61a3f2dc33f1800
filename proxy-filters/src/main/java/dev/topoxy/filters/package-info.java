/**
 * The features of the proxy, built on the filters and observers of {@code dev.topoxy.core.filter}. Start at the package
 * {@code cluster}. {@code docs/architecture.md} lists the packages, each of which only depends on those below it.
 */
@NullMarked
package dev.topoxy.filters;

import org.jspecify.annotations.NullMarked;
