/** Tests of changes to the configuration of a running proxy. */
@NullMarked
package dev.topoxy.config;

import org.jspecify.annotations.NullMarked;
