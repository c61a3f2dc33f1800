/** Makes the recordings that the replays of the monitor play. */
@NullMarked
package dev.topoxy.tools.recorder;

import org.jspecify.annotations.NullMarked;
