package dev.topoxy.core.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;

/** Assertions about a {@link TestProxy} and its clients. */
public final class RelayAssertions {

    private RelayAssertions() {}

    /** Sends a request and checks that its response arrives. */
    public static void assertServes(Wire client, int correlationId) throws IOException {
        client.send(Frames.opaqueRequest(Frames.UNKNOWN_API, 0, correlationId, 1));
        assertThat(Frames.correlationId(client.read())).isEqualTo(correlationId);
    }

    /** Checks that all sessions and broker connections have ended. */
    public static void assertNothingLeft(TestProxy proxy, ScriptedBroker broker) {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(() -> {
                    assertThat(proxy.server().sessionCount()).isZero();
                    assertThat(broker.open()).isZero();
                });
    }
}
