/** Healthy applications on an ordinary day, which must raise no alarm. */
@NullMarked
package dev.topoxy.tools.ordinarylife;

import org.jspecify.annotations.NullMarked;
