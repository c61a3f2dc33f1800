package dev.topoxy.testkit.attack;

import java.time.Duration;

/** Opens more connections than fit into a small heap, and neither logs in nor sends a whole request. */
final class SilentConnections implements Attack {

    /** With a heap of 64 MB, these leave room for the connections of the other attacks. */
    private static final int FIRST_WAVE = 200;

    private static final int SECOND_WAVE = 1_600;

    @Override
    public String name() {
        return "silent-connections";
    }

    @Override
    public void run(Round round) {
        try (Crowd oneByte = round.connect(FIRST_WAVE)) {
            // The pause lets the clients of other attacks log in before the share is full.
            oneByte.each(client -> client.sendBytes(new byte[1])).hold(Duration.ofSeconds(3));
            try (Crowd silent = round.connect(SECOND_WAVE)) {
                silent.hold(Duration.ofSeconds(2)).each(client -> round.count("held"));
            }
        }
    }
}
