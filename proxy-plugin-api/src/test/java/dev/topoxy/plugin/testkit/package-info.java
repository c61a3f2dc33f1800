/** The contract test for plugins. Their authors get this package as the test jar of this module. */
@NullMarked
package dev.topoxy.plugin.testkit;

import org.jspecify.annotations.NullMarked;
