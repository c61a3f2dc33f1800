/** Tests of the container image and the archive of a release. */
@NullMarked
package dev.topoxy.image;

import org.jspecify.annotations.NullMarked;
