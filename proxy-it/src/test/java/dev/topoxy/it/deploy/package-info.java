/** A reviewed deployment keeps state and offsets intact, also when a part of it fails. */
@NullMarked
package dev.topoxy.it.deploy;

import org.jspecify.annotations.NullMarked;
