/** Tests the repairs of the streams protocol with real applications whose connections break. */
@NullMarked
package dev.topoxy.repair;

import org.jspecify.annotations.NullMarked;
