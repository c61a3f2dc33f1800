package dev.topoxy.testkit.attack;

import dev.topoxy.testkit.client.RawClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/**
 * One run of an attack. Connects its clients and counts their outcomes. After 20 seconds, it disconnects them,
 * which also ends blocked reads and writes.
 */
public final class Round {

    private static final Executor END = CompletableFuture.delayedExecutor(20, TimeUnit.SECONDS);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Target target;
    private final Outcomes outcomes = new Outcomes();
    private final Queue<Crowd> crowds = new ConcurrentLinkedQueue<>();
    private volatile boolean over;

    /** Starts the countdown. */
    Round(Target target) {
        this.target = target;
        END.execute(() -> {
            over = true;
            crowds.forEach(Crowd::close);
        });
    }

    Target target() {
        return target;
    }

    Outcomes outcomes() {
        return outcomes;
    }

    /** Connects clients to the proxy. */
    Crowd connect(int connections) {
        return connect(target.bootstrap(), connections);
    }

    /** Connects clients to the admin port. */
    Crowd connectToAdmin(int connections) {
        return connect(target.admin(), connections);
    }

    private Crowd connect(String address, int connections) {
        Crowd crowd = new Crowd(this);
        crowds.add(crowd);
        for (int i = 0; i < connections && !over; i++) {
            try {
                crowd.add(RawClient.connect(address, "hostile"));
            } catch (IOException e) {
                outcomes.count("not connected");
            }
        }
        return crowd;
    }

    /** Requests a path of the admin port and counts the status. */
    CompletableFuture<Void> get(String path) {
        if (over) {
            return CompletableFuture.completedFuture(null);
        }
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + target.admin() + path))
                .timeout(Duration.ofSeconds(10))
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.discarding()).handle((response, failure) -> {
            outcomes.count(failure == null ? "HTTP " + response.statusCode() : "no HTTP response");
            return null;
        });
    }

    /** Counts the outcome for a client. */
    void count(String outcome) {
        outcomes.count(outcome);
    }

    /** Counts a response with this error code. */
    void count(short errorCode) {
        outcomes.count(Errors.forCode(errorCode).name());
    }

    /** Counts a client whose connection failed. */
    void countFailure() {
        outcomes.count(over ? "no response in time" : "disconnected");
    }
}
