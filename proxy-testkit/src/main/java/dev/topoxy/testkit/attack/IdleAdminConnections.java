package dev.topoxy.testkit.attack;

import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Keeps more connections to the admin port open than it accepts, for longer than Kubernetes waits for a probe. */
final class IdleAdminConnections implements Attack {

    private static final int CONNECTIONS = 200;

    @Override
    public String name() {
        return "idle-admin-connections";
    }

    @Override
    public void run(Round round) {
        byte[] request = "GET /api/v1/clusters HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        try (Crowd crowd = round.connectToAdmin(CONNECTIONS)) {
            crowd.each(client -> {
                        client.sendBytes(request);
                        round.count(client.socket().getInputStream().read() < 0 ? "disconnected" : "HTTP response");
                    })
                    .hold(Duration.ofSeconds(17));
        }
    }
}
