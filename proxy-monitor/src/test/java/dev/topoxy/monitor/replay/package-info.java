/**
 * Plays recordings to real models in virtual time, and checks what they show. Start with {@link
 * dev.topoxy.monitor.replay.Replay}; {@link dev.topoxy.monitor.replay.Laws} says what is right.
 */
@NullMarked
package dev.topoxy.monitor.replay;

import org.jspecify.annotations.NullMarked;
