/**
 * What readers get from the monitor. {@link Applications} has the last verdicts, restricted to the applications that one
 * caller may see.
 */
@NullMarked
package dev.topoxy.monitor.view;

import org.jspecify.annotations.NullMarked;
