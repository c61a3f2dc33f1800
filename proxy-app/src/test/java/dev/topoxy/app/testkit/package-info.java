/** Fixtures of the unit tests. The test kit and the system tests use them too. */
@NullMarked
package dev.topoxy.app.testkit;

import org.jspecify.annotations.NullMarked;
