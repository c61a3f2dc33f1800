/** Reports the results of tests. The root POM adds this package to the tests of every module. */
@NullMarked
package dev.topoxy.reporting;

import org.jspecify.annotations.NullMarked;
