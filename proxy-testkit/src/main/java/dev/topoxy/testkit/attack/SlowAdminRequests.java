package dev.topoxy.testkit.attack;

import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Sends large requests to the admin port and does not finish them. */
final class SlowAdminRequests implements Attack {

    private static final int CONNECTIONS = 50;

    @Override
    public String name() {
        return "slow-admin-requests";
    }

    @Override
    public void run(Round round) {
        String header = "PUT /api/v1/loggers/ROOT HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100000000\r\n\r\n";
        byte[] body = (header + " ".repeat(60_000)).getBytes(StandardCharsets.US_ASCII);
        byte[] line = ("GET /" + "x".repeat(120_000)).getBytes(StandardCharsets.US_ASCII);
        try (Crowd withBody = round.connectToAdmin(CONNECTIONS / 2);
                Crowd withLine = round.connectToAdmin(CONNECTIONS / 2)) {
            withBody.each(client -> client.sendBytes(body));
            withLine.each(client -> client.sendBytes(line)).hold(Duration.ofSeconds(3));
            withLine.each(client -> round.count("held"));
        }
    }
}
