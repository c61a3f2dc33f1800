/**
 * Plays recordings to real models in virtual time, and checks what they show. Start with {@link
 * dev.topoxy.filters.replay.Replay}; {@link dev.topoxy.filters.replay.Laws} says what is right.
 */
@NullMarked
package dev.topoxy.filters.replay;

import org.jspecify.annotations.NullMarked;
