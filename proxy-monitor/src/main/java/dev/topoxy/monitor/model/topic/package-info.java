/**
 * Which topics an application uses, how, and according to which evidence. Start at {@link TopicDirectory}.
 */
@NullMarked
package dev.topoxy.monitor.model.topic;

import org.jspecify.annotations.NullMarked;
