package dev.topoxy.soak;

import java.time.Duration;

/** Opens more connections than fit into the heap share, and neither logs in nor sends a whole request. */
final class SilentConnections implements Attack {

    private static final int CONNECTIONS = 1_800;

    @Override
    public String name() {
        return "silent-connections";
    }

    @Override
    public void run(Round round) {
        try (Crowd oneByte = round.connect(CONNECTIONS / 2)) {
            // The pause lets the clients of other attacks log in before the share is full.
            oneByte.each(client -> client.sendBytes(new byte[1])).hold(Duration.ofSeconds(3));
            try (Crowd silent = round.connect(CONNECTIONS / 2)) {
                silent.hold(Duration.ofSeconds(2)).each(client -> round.count("held"));
            }
        }
    }
}
