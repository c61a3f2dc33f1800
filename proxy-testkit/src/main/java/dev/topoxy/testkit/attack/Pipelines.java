package dev.topoxy.testkit.attack;

import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawReporter;
import dev.topoxy.testkit.client.SlowReaders;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Sends a fetch that waits, and behind it a thousand requests whose responses the proxy has to keep. */
final class Pipelines implements Attack {

    private static final int CLIENTS = 300;
    private static final int REQUESTS = 1_000;
    private static final Duration WAIT = Duration.ofSeconds(5);

    @Override
    public String name() {
        return "pipelines";
    }

    @Override
    public void run(Round round) {
        ApiMessage fetch = SlowReaders.waitingAtEndOf(round.target().largeTopic(), Target.LARGE_RECORDS, WAIT);
        byte[] request = RawClient.frame(new GetTelemetrySubscriptionsRequestData(), (short) 0, 1, "hostile");
        ByteArrayOutputStream requests = new ByteArrayOutputStream();
        for (int i = 0; i < REQUESTS; i++) {
            requests.writeBytes(request);
        }
        try (Crowd crowd = round.connect(CLIENTS)) {
            crowd.each(client -> {
                        RawReporter.identifyAsJava(client);
                        client.send(fetch, SlowReaders.FETCH_VERSION);
                        client.sendBytes(requests.toByteArray());
                        round.count("sent");
                    })
                    .hold(Duration.ofSeconds(1))
                    .each(client -> client.socket().setSoLinger(true, 0));
        }
    }
}
