/**
 * What readers get from the monitor. {@link Applications} has the last verdicts, restricted to the applications that one
 * caller may see, and {@link TopicDirectory} has the topics that those applications use.
 */
@NullMarked
package dev.topoxy.monitor.view;

import org.jspecify.annotations.NullMarked;
