package dev.topoxy.testkit.attack;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.message.ApiVersionsRequestData;

/** Connects, sends a request and resets the connection, hundreds of times per second. */
final class ConnectionFlood implements Attack {

    private static final int CONNECTIONS = 900;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    @Override
    public String name() {
        return "connection-flood";
    }

    @Override
    public void run(Round round) {
        ApiVersionsRequestData request =
                new ApiVersionsRequestData().setClientSoftwareName("hostile").setClientSoftwareVersion("1");
        for (int i = 0; i < CONNECTIONS; i++) {
            try (Crowd one = round.connect(1)) {
                one.each(client -> {
                    client.send(request, 3);
                    client.socket().setSoLinger(true, 0);
                    round.count("reset");
                });
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
