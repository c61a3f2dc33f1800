/** What is wrong with an application. Start at {@link Diagnosis}. */
@NullMarked
package dev.topoxy.filters.diagnosis;

import org.jspecify.annotations.NullMarked;
