package dev.topoxy.monitor.testkit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** A server on the loopback interface that records the JSON that it accepts. */
public final class WebhookReceiver implements AutoCloseable {

    /** The part of the URL that nobody may see. */
    public static final String KEY = "s3cr3t-key";

    /** An accepted message, and when it has arrived. */
    public record Received(Instant time, JsonNode json) {}

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Received> received = new CopyOnWriteArrayList<>();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile int status = 200;
    private volatile String body = "ok";
    private volatile CountDownLatch resumed = new CountDownLatch(0);

    public WebhookReceiver() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/hooks/" + KEY, this::handle);
        server.setExecutor(threads);
        server.start();
    }

    public URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/hooks/" + KEY);
    }

    /** Sets the response to all requests from now on, including those that hang. */
    public void respond(int nextStatus, String nextBody) {
        body = nextBody;
        status = nextStatus;
        resumed.countDown();
    }

    /** Responds to nothing until {@link #respond} is called. */
    public void hang() {
        resumed = new CountDownLatch(1);
    }

    /** Returns the number of requests, whether or not they were accepted. */
    public int requests() {
        return requests.get();
    }

    public List<Received> received() {
        return List.copyOf(received);
    }

    public List<JsonNode> messages() {
        return received.stream().map(Received::json).toList();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            JsonNode json = new ObjectMapper().readTree(exchange.getRequestBody());
            requests.incrementAndGet();
            resumed.await();
            int result =
                    "application/json".equals(exchange.getRequestHeaders().getFirst("Content-Type")) ? status : 415;
            if (result == 200) {
                received.add(new Received(Instant.now(), json));
            }
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(result, bytes.length);
            exchange.getResponseBody().write(bytes);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
