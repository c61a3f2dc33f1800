/** Hostile clients, slow readers, blocking plugins and random failures do not harm the other clients. */
@NullMarked
package dev.topoxy.it.overload;

import org.jspecify.annotations.NullMarked;
