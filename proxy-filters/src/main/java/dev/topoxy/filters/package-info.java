/**
 * The features of the proxy, built on the filters and observers of {@code dev.topoxy.core.filter}. Each package only
 * depends on those after it: {@code application}, {@code discovery}, {@code fleet}, {@code deploy}, {@code description},
 * {@code telemetry}, {@code offset}, {@code traffic}, {@code group}, {@code topology}, {@code support}. A new feature gets
 * a new package.
 */
@NullMarked
package dev.topoxy.filters;

import org.jspecify.annotations.NullMarked;
