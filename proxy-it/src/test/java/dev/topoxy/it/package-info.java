/** The system tests. Each package in this one is a suite, which {@code ./test} runs by its name. */
@NullMarked
package dev.topoxy.it;

import org.jspecify.annotations.NullMarked;
