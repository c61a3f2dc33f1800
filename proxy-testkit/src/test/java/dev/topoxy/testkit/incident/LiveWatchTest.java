package dev.topoxy.testkit.incident;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.topoxy.testkit.harness.ProxyApi;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A proxy that says nothing must not pass for one that raises no alarm. */
@Tag("long")
class LiveWatchTest {

    private static final String HEALTHY = """
        {"status": "healthy", "problems": []}""";
    private static final String STOPPED = """
        {"status": "critical", "problems": [{"kind": "stopped", "since": "2026-01-05T14:00:00Z"}]}""";

    private final HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final LiveWatch watch =
            new LiveWatch("shop", new ProxyApi("127.0.0.1:" + proxy.getAddress().getPort()), Duration.ofSeconds(2));

    LiveWatchTest() throws IOException {}

    @AfterEach
    void stop() {
        proxy.stop(0);
    }

    @Test
    void quiet_passes_while_the_proxy_answers_and_fails_when_it_is_dead() {
        serve(200, HEALTHY, Integer.MAX_VALUE);
        watch.expectQuiet(Duration.ZERO);

        proxy.stop(0);

        assertNoAnswer(() -> watch.expectQuiet(Duration.ZERO));
    }

    @Test
    void quiet_fails_if_the_proxy_only_returns_errors() {
        serve(503, "{}", Integer.MAX_VALUE);

        assertNoAnswer(() -> watch.expectQuiet(Duration.ZERO));
    }

    @Test
    void a_problem_does_not_last_if_the_proxy_dies_after_showing_it() {
        serve(200, STOPPED, 1);

        assertNoAnswer(() -> watch.expectLasting("stopped"));
        assertThat(watch.timeToDiagnosis()).isPresent();
    }

    /** Answers some requests, and closes the connections of later ones. */
    private void serve(int status, String body, int requests) {
        AtomicInteger left = new AtomicInteger(requests);
        proxy.createContext("/", exchange -> {
            try (exchange) {
                if (left.getAndDecrement() > 0) {
                    exchange.sendResponseHeaders(status, 0);
                    exchange.getResponseBody().write(body.getBytes(UTF_8));
                }
            }
        });
        proxy.start();
    }

    private static void assertNoAnswer(Runnable check) {
        assertThatThrownBy(check::run)
                .isInstanceOf(ConditionTimeoutException.class)
                .hasMessageContaining("an answer of the proxy");
    }
}
