/** Tests of the admin port of a proxy process, with real applications and brokers. */
@NullMarked
package dev.topoxy.admin;

import org.jspecify.annotations.NullMarked;
