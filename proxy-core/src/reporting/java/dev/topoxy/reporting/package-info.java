/** Sets the defaults of tests, and reports their results. The root POM adds this package to every module. */
@NullMarked
package dev.topoxy.reporting;

import org.jspecify.annotations.NullMarked;
