package dev.topoxy.app.testkit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A page in headless Chromium, controlled through the DevTools protocol. */
public final class Browser implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final Process process;
    private final WebSocket socket;
    private final AtomicInteger nextId = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> responses = new ConcurrentHashMap<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final List<String> requested = new CopyOnWriteArrayList<>();
    private final String session;

    private Browser(Process process, URI endpoint) {
        this.process = process;
        this.socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .connectTimeout(TIMEOUT)
                .buildAsync(endpoint, new Listener())
                .join();
        String target = call("", "Target.createTarget", Map.of("url", "about:blank"))
                .required("targetId")
                .textValue();
        this.session = call("", "Target.attachToTarget", Map.of("targetId", target, "flatten", true))
                .required("sessionId")
                .textValue();
        for (String domain : List.of("Page", "Runtime", "Log", "Network")) {
            call(domain + ".enable", Map.of());
        }
    }

    /** Starts Chromium. Returns an empty result if it is not installed. */
    public static Optional<Browser> start(Path directory) throws IOException {
        Optional<Path> program = SearchPath.find("chromium", "chromium-browser", "google-chrome");
        if (program.isEmpty()) {
            return Optional.empty();
        }
        Path profile = Files.createTempDirectory(directory, "chromium");
        Process process = new ProcessBuilder(
                        program.get().toString(),
                        "--headless",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--disable-background-networking",
                        "--no-first-run",
                        // The tests sign their own certificates.
                        "--ignore-certificate-errors",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + profile,
                        "about:blank")
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("chromium.log").toFile())
                .start();
        Path port = profile.resolve("DevToolsActivePort");
        try {
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> Files.exists(port) && Files.readAllLines(port).size() > 1);
            List<String> lines = Files.readAllLines(port);
            return Optional.of(new Browser(process, URI.create("ws://127.0.0.1:" + lines.get(0) + lines.get(1))));
        } catch (RuntimeException e) {
            process.destroyForcibly();
            throw e;
        }
    }

    private final class Listener implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
            text.append(data);
            if (last) {
                String whole = text.toString();
                text.setLength(0);
                received(whole);
            }
            from.request(1);
            return CompletableFuture.completedFuture(null);
        }
    }

    private void received(String text) {
        JsonNode message;
        try {
            message = MAPPER.readTree(text);
        } catch (IOException e) {
            errors.add("unreadable: " + text);
            return;
        }
        if (message.has("id")) {
            CompletableFuture<JsonNode> response =
                    responses.remove(message.get("id").intValue());
            if (response != null && message.has("error")) {
                response.completeExceptionally(
                        new IllegalStateException(message.get("error").toString()));
            } else if (response != null) {
                response.complete(message.path("result"));
            }
            return;
        }
        JsonNode params = message.path("params");
        switch (message.path("method").asText()) {
            case "Runtime.exceptionThrown" -> errors.add(params.toString());
            case "Runtime.consoleAPICalled" -> {
                if (List.of("error", "warning", "assert")
                        .contains(params.path("type").asText())) {
                    errors.add(params.toString());
                }
            }
            case "Log.entryAdded" -> {
                if (!"verbose".equals(params.at("/entry/level").asText())) {
                    errors.add(params.toString());
                }
            }
            case "Network.requestWillBeSent" ->
                requested.add(params.at("/request/url").asText());
            default -> {}
        }
    }

    private JsonNode call(String method, Map<String, Object> params) {
        return call(session, method, params);
    }

    private JsonNode call(String inSession, String method, Map<String, Object> params) {
        int id = nextId.incrementAndGet();
        ObjectNode message = MAPPER.createObjectNode().put("id", id).put("method", method);
        message.set("params", MAPPER.valueToTree(params));
        if (!inSession.isEmpty()) {
            message.put("sessionId", inSession);
        }
        CompletableFuture<JsonNode> response = new CompletableFuture<>();
        responses.put(id, response);
        socket.sendText(message.toString(), true).join();
        return response.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    /** Runs a script in each page that is opened from now on, before the page's own scripts. */
    public void runBeforeEachPage(String script) {
        call("Page.addScriptToEvaluateOnNewDocument", Map.of("source", script));
    }

    /** Lets all requests fail whose URL matches one of the patterns, in which {@code *} stands for any text. */
    public void block(String... patterns) {
        call("Network.setBlockedURLs", Map.of("urls", List.of(patterns)));
    }

    public void open(String url) {
        call("Page.navigate", Map.of("url", url));
    }

    /** Returns the value of an expression in the page. If the value is a promise, waits for its result. */
    public JsonNode evaluate(String expression) {
        JsonNode result =
                call("Runtime.evaluate", Map.of("expression", expression, "awaitPromise", true, "returnByValue", true));
        if (result.has("exceptionDetails")) {
            throw new IllegalStateException(result.get("exceptionDetails").toString());
        }
        return result.at("/result/value");
    }

    /** Waits until an expression is true in the page. */
    public void await(String expression) {
        Awaitility.await(expression)
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> evaluate("Boolean(" + expression + ")").booleanValue());
    }

    /** Runs an action while another tab is in front of the page. */
    public void whileHidden(Runnable action) {
        JsonNode tab = call("", "Target.createTarget", Map.of("url", "about:blank"));
        try {
            await("document.hidden");
            action.run();
        } finally {
            call("", "Target.closeTarget", Map.of("targetId", tab.required("targetId")));
            call("Page.bringToFront", Map.of());
        }
    }

    /** Presses and releases a key, such as {@code a}, {@code Enter} or {@code ArrowDown}. */
    public void press(String key) {
        String text = key.equals("Enter") ? "\r" : key.length() == 1 ? key : "";
        int code = key.equals("Enter") ? '\r' : 0;
        call(
                "Input.dispatchKeyEvent",
                Map.of("type", "keyDown", "key", key, "text", text, "windowsVirtualKeyCode", code));
        call("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", key, "windowsVirtualKeyCode", code));
    }

    /** Replaces the content of an input field. */
    public void type(String selector, String text) {
        evaluate("{const field = document.querySelector('" + selector + "'); field.focus(); field.select();}");
        call("Input.insertText", Map.of("text", text));
    }

    /** Clicks the middle of an element. */
    public void click(String selector) {
        // The middle of a link that is wrapped over two lines may lie outside of it, so use its first line.
        JsonNode box = evaluate("(() => {const element = document.querySelector('" + selector + "');"
                + " element.scrollIntoView({block: 'nearest'}); const box = element.getClientRects()[0];"
                + " return {x: box.x + box.width / 2, y: box.y + box.height / 2};})()");
        for (String type : List.of("mousePressed", "mouseReleased")) {
            call(
                    "Input.dispatchMouseEvent",
                    Map.of("type", type, "x", box.get("x"), "y", box.get("y"), "button", "left", "clickCount", 1));
        }
    }

    public void emulateScreen(int width, int height, boolean dark) {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        call(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(
                                Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light"),
                                // Without a GPU, animations keep a core busy.
                                Map.of("name", "prefers-reduced-motion", "value", "reduce"))));
    }

    public void hideScrollbars() {
        call("Emulation.setScrollbarsHidden", Map.of("hidden", true));
    }

    public void screenshot(Path file) throws IOException {
        String data = call("Page.captureScreenshot", Map.of("format", "png"))
                .required("data")
                .textValue();
        Files.createDirectories(file.getParent());
        Files.write(file, Base64.getDecoder().decode(data));
    }

    /** Returns errors and warnings of the console, and uncaught exceptions. */
    public List<String> errors() {
        return List.copyOf(errors);
    }

    /** Returns the URLs that the page has requested. */
    public List<String> requested() {
        return List.copyOf(requested);
    }

    @Override
    public void close() {
        socket.abort();
        // Chromium's helper processes still write to the profile after the first process has ended.
        List<ProcessHandle> all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
        all.forEach(ProcessHandle::destroyForcibly);
        all.forEach(each -> each.onExit().orTimeout(10, TimeUnit.SECONDS).join());
    }
}
