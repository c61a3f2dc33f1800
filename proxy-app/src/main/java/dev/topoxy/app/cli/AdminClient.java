package dev.topoxy.app.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.topoxy.app.api.ClusterList;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.log.LogText;
import dev.topoxy.monitor.judge.diagnosis.CommandTemplate;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;

/**
 * The HTTP client with which commands such as {@code topoxy top} call the admin port of a running proxy. Turns failures
 * into messages that name the fix.
 */
final class AdminClient {

    /** A note for the help text of commands that use the admin server. */
    static final String TOKEN_NOTE =
            "If the admin server requires a token, set it in the environment variable TOPOXY_ADMIN_TOKEN.\n";

    private static final String ADMIN = "admin";
    private static final String CLUSTER = "cluster";
    private static final String DEFAULT_SERVER = "http://127.0.0.1:9190";
    private static final String LISTEN_VARIABLE = "TOPOXY_ADMIN_LISTEN";
    private static final int PAGE_SIZE = 1000;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final CommandLine options;
    private final String server;
    private final AdminToken token;
    private final HttpClient http;
    private final Optional<String> cluster;

    /** Returns the options for the connection to the server. */
    static Options options() {
        return new Options()
                .addOption(CommandArguments.value(ADMIN, "URL", "URL of the admin server. Default: " + DEFAULT_SERVER))
                .addOptions(TlsOptions.all());
    }

    /** Returns the option for {@link #cluster}. */
    static Option clusterOption() {
        return CommandArguments.value(CLUSTER, "NAME", "Required if there are several clusters.");
    }

    /** Returns the given options that name the server and the cluster, as words for a shell. */
    static List<String> connectionArguments(CommandLine given) {
        Options connection = options().addOption(clusterOption());
        return Stream.of(given.getOptions())
                .filter(option -> connection.hasLongOption(option.getLongOpt()))
                .map(option -> "--" + option.getLongOpt()
                        + (option.hasArg() ? " " + CommandTemplate.quote(option.getValue()) : ""))
                .toList();
    }

    /** Creates a client for the server in the options, with the token from the environment. */
    AdminClient(CommandLine options, Map<String, String> environment) throws CommandException {
        this.options = options;
        String url = options.hasOption(ADMIN) ? options.getOptionValue(ADMIN) : defaultServer(environment);
        server = url.endsWith("/") ? url : url + "/";
        token = new AdminToken(environment);
        cluster = Optional.ofNullable(options.getOptionValue(CLUSTER));
        HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(TIMEOUT);
        TlsOptions.context(options).ifPresent(builder::sslContext);
        http = builder.build();
    }

    /** Returns the admin URL that a proxy has by default if it was started with the same environment variables. */
    private static String defaultServer(Map<String, String> environment) throws CommandException {
        String listen = environment.getOrDefault(LISTEN_VARIABLE, "").strip();
        if (listen.isEmpty() || listen.equals("none")) {
            return DEFAULT_SERVER;
        }
        try {
            HostPort address = HostPort.parse(listen);
            boolean wildcard = List.of("0.0.0.0", "::").contains(address.host());
            return "http://" + (wildcard ? new HostPort("127.0.0.1", address.port()) : address);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(LISTEN_VARIABLE + ": " + e.getMessage());
        }
    }

    /** Returns the name of the cluster in the options, or of the only cluster. */
    String cluster() throws CommandException {
        if (cluster.isPresent()) {
            return cluster.get();
        }
        List<String> names = get("clusters", ClusterList.class).clusters().stream()
                .map(ClusterList.Item::cluster)
                .toList();
        if (names.size() == 1) {
            return names.get(0);
        }
        throw CommandException.usage(
                names.isEmpty()
                        ? "topology descriptions are disabled for all clusters of this proxy"
                        : "there are several clusters: set --cluster to one of " + String.join(", ", names));
    }

    /** Returns the body of a successful API response. */
    String get(String path) throws CommandException {
        return body(send("api/v1/" + path));
    }

    /** Returns a successful API response as a record. */
    <T extends Record> T get(String path, Class<T> type) throws CommandException {
        return read(json(get(path)), type);
    }

    /**
     * Converts a response to a record. Tolerates missing and unknown fields, because the proxy may be older or newer
     * than this command.
     */
    <T extends Record> T read(JsonNode response, Class<T> type) throws CommandException {
        try {
            return JsonRecords.read(response.isObject() ? response : JsonNodeFactory.instance.objectNode(), type);
        } catch (IOException e) {
            throw CommandException.failure(
                    server + " returned a response that is not from Topoxy's API, or from a newer release: check"
                            + " --admin, and use the command of the proxy's release");
        }
    }

    /** Returns the first page of a paginated list, with the items of all other pages added to {@code field}. */
    JsonNode getAllPages(String path, String field) throws CommandException {
        String query = path + "?limit=" + PAGE_SIZE + "&offset=";
        JsonNode list = json(get(query + 0));
        if (list.path(field) instanceof ArrayNode items) {
            for (int offset = PAGE_SIZE; offset < list.path("total").asInt(); offset += PAGE_SIZE) {
                json(get(query + offset)).path(field).forEach(items::add);
            }
        }
        return list;
    }

    /** Returns the body of a successful API response, or empty if the path does not exist. */
    Optional<String> find(String path) throws CommandException {
        HttpResponse<String> response = send("api/v1/" + path);
        return response.statusCode() == 404 ? Optional.empty() : Optional.of(body(response));
    }

    private String body(HttpResponse<String> response) throws CommandException {
        if (response.statusCode() == 200) {
            return response.body();
        }
        String detail = json(response.body()).path("detail").asText();
        throw CommandException.failure(
                detail.isEmpty()
                        ? "the admin server at " + server + " returned status " + response.statusCode()
                        : detail);
    }

    /**
     * Sends a GET request and returns the response, which may have an error status. Throws for status 401 and 403, for
     * a redirect, and for an HTML page.
     */
    HttpResponse<String> send(String path) throws CommandException {
        return send("GET", path, Optional.empty());
    }

    /** Sends a text to the API, and returns the body of a successful response. */
    String post(String path, String text) throws CommandException {
        return change("POST", path, Optional.of(text));
    }

    /** Deletes something through the API, and returns the body of a successful response. */
    String delete(String path) throws CommandException {
        return change("DELETE", path, Optional.empty());
    }

    private String change(String method, String path, Optional<String> text) throws CommandException {
        HttpResponse<String> response = send(method, "api/v1/" + path, text);
        if (response.statusCode() == 405) {
            throw CommandException.failure("the proxy at " + server + " does not support this command: upgrade it");
        }
        return body(response);
    }

    private HttpResponse<String> send(String method, String path, Optional<String> text) throws CommandException {
        HttpResponse<String> response = exchange(method, path, text);
        if (response.statusCode() == 401) {
            throw CommandException.failure("the admin server at " + server + " " + token.explainRejection());
        }
        if (response.statusCode() == 403 || response.statusCode() / 100 == 3) {
            throw CommandException.failure("the admin server at " + server + denial(response));
        }
        // The API never returns HTML, but login pages of reverse proxies do.
        if (response.statusCode() == 200
                && response.headers().firstValue("Content-Type").orElse("").startsWith("text/html")) {
            throw CommandException.failure(server + " returned a web page instead of Topoxy's API: check --admin");
        }
        return response;
    }

    /**
     * Explains status 403 or a redirect. A response without the JSON field {@code detail} is assumed to come from a
     * reverse proxy.
     */
    private static String denial(HttpResponse<String> response) {
        String detail = json(response.body()).path("detail").asText();
        return detail.isEmpty()
                ? " returned status " + response.statusCode()
                        + ": if a reverse proxy asks for a sign-in there, set --admin"
                        + " to the admin port itself, and set " + AdminToken.VARIABLE
                : " denied the request: " + LogText.escape(detail);
    }

    private HttpResponse<String> exchange(String method, String path, Optional<String> body) throws CommandException {
        try {
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(URI.create(server + path)).timeout(TIMEOUT);
            Optional<String> current = token.current();
            if (current.isPresent()) {
                TlsOptions.checkEncryption(options, server, "the admin server at " + server);
                request.header("Authorization", "Bearer " + current.get());
            }
            if (body.isPresent()) {
                request.header("Content-Type", "text/plain; charset=utf-8")
                        .method(method, HttpRequest.BodyPublishers.ofString(body.get()));
            } else if (!method.equals("GET")) {
                request.method(method, HttpRequest.BodyPublishers.noBody());
            }
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("--admin " + server + " is not a URL such as http://127.0.0.1:9190");
        } catch (SSLException e) {
            throw CommandException.failure("no TLS connection to the admin server at " + server + ": " + explain(e));
        } catch (HttpTimeoutException e) {
            throw CommandException.failure("the admin server at " + server + " did not respond within "
                    + TIMEOUT.toSeconds() + " s: check its log");
        } catch (IOException e) {
            throw CommandException.failure("no connection to an admin server at " + server
                    + ": start the proxy, or set --admin to the address that it logs at startup");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CommandException.failure("interrupted");
        }
    }

    /** Returns why a TLS connection failed, and how to fix it. */
    private static String explain(SSLException failure) {
        String message = String.valueOf(failure.getMessage());
        if (isCausedBy(failure, CertPathBuilderException.class)) {
            return "the CA of its certificate is not trusted: set --ca to the certificate of the CA";
        }
        if (isCausedBy(failure, CertificateException.class)) {
            return message + ": set --admin to a host name that its certificate contains";
        }
        if (message.contains("certificate_required") || message.contains("bad_certificate")) {
            return message + ": the server requires a client certificate: set --cert";
        }
        boolean plainHttp = message.contains("Unsupported or unrecognized SSL message")
                || message.contains("terminated the handshake");
        return message + (plainHttp ? ": if the server uses plain HTTP, start the value of --admin with http://" : "");
    }

    private static boolean isCausedBy(Throwable failure, Class<? extends Exception> kind) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (kind.isInstance(cause)) {
                return true;
            }
        }
        return false;
    }

    /** Parses a response. Returns an empty object if it is invalid. */
    static JsonNode json(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            return MAPPER.createObjectNode();
        }
    }

    /** Returns JSON as one line of ASCII text, which is safe to print in a terminal. */
    static String text(JsonNode json) {
        try {
            return MAPPER.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII).writeValueAsString(json) + "\n";
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("the tree cannot be written", e);
        }
    }

    /** URL-encodes a name for use as a path segment. */
    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
