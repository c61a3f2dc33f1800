package dev.topoxy.filters.support;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends POST requests to one URL. */
public final class HttpSender {

    /** Backoff for retries: one second after the first failure, and up to a minute. */
    public static final Backoff RETRY_BACKOFF = Backoff.of(1_000, 60_000, 0.2);

    private final URI url;
    private final Optional<String> token;
    private final Duration timeout;
    private final HttpClient client;

    /**
     * Creates a sender without a connection.
     *
     * @param token bearer token for each request
     * @param timeout time limit for a complete exchange, so that a slow server cannot block the caller for longer
     */
    public HttpSender(URI url, Optional<String> token, Duration timeout) {
        this.url = url;
        this.token = token;
        this.timeout = timeout;
        // The client does not follow redirects, because they could send the token to another server.
        this.client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(timeout)
                .build();
    }

    /** The server's response. */
    public record Response(int status, Optional<String> retryAfter) {

        public boolean isSuccess() {
            return status / 100 == 2;
        }
    }

    /**
     * Sends one request and waits for the response.
     *
     * @throws NoResponseException if there was none; the request may be retried
     */
    public Response post(Map<String, String> headers, byte[] body) throws NoResponseException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(url).POST(HttpRequest.BodyPublishers.ofByteArray(body));
        headers.forEach(request::header);
        token.ifPresent(value -> request.header("Authorization", "Bearer " + value));
        CompletableFuture<HttpResponse<Void>> pending =
                client.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding());
        try {
            HttpResponse<Void> response = pending.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return new Response(response.statusCode(), response.headers().firstValue("Retry-After"));
        } catch (ExecutionException e) {
            throw new NoResponseException(e.getCause() == null ? e : e.getCause());
        } catch (TimeoutException e) {
            throw new NoResponseException(e);
        } finally {
            pending.cancel(true);
        }
    }
}
