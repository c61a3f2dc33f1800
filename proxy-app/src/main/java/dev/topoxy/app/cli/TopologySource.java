package dev.topoxy.app.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.filters.topology.file.TopologyFile;
import dev.topoxy.filters.topology.file.TopologyFormatException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.apache.commons.cli.CommandLine;

/**
 * Reads the output of {@code Topology#describe()} for {@code topoxy publish-topology}, from the file, URL or standard
 * input that {@code --topology} names.
 */
record TopologySource(String location, CommandLine options) {

    static final String AUTHORIZATION_VARIABLE = "TOPOXY_URL_AUTHORIZATION";

    private static final Pattern URL = Pattern.compile("(?i)https?://.*");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    boolean isUrl() {
        return URL.matcher(location).matches();
    }

    /**
     * Returns the text with the topology of an application. Fails if the text is not a valid topology, so that nothing
     * else is uploaded to the proxy.
     */
    String read(String applicationId, Map<String, String> environment) throws CommandException {
        try {
            String text =
                    select(applicationId, location.equals("-") ? TopologyFile.text(System.in) : fetch(environment));
            var unused = TopologyFile.parse(text);
            return text;
        } catch (IOException | IllegalArgumentException e) {
            throw isUrl()
                    ? CommandException.failure(this + " cannot be read: check that the application runs and serves it")
                    : CommandException.usage(this + " is not a readable text file");
        } catch (TopologyFormatException e) {
            throw CommandException.usage(this + ": " + e.getMessage());
        }
    }

    /**
     * Picks the application's topology from a JSON object with topologies by application id, as Spring's actuator
     * returns it. Returns any other text unchanged.
     */
    private static String select(String applicationId, String text) {
        JsonNode own =
                text.stripLeading().startsWith("{") ? AdminClient.json(text).get(applicationId) : null;
        return own != null && own.isTextual() ? own.textValue() : text;
    }

    private String fetch(Map<String, String> environment)
            throws IOException, TopologyFormatException, CommandException {
        try (InputStream in =
                isUrl() ? new ByteArrayInputStream(download(environment)) : Files.newInputStream(Path.of(location))) {
            return TopologyFile.text(in);
        }
    }

    /**
     * Returns the body of the URL. Does not follow redirects, because they may lead to a login page or send the
     * credentials to another server.
     */
    private byte[] download(Map<String, String> environment) throws IOException, CommandException {
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        HttpRequest request = request(environment);
        // The timeout of a request would not cover its body.
        FutureTask<byte[]> download = new FutureTask<>(() -> body(client.send(request, BodyHandlers.ofInputStream())));
        new Thread(download, "topology-download").start();
        try {
            return download.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            if (e.getCause() instanceof CommandException rejected) {
                throw rejected;
            }
            throw new IOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        } finally {
            download.cancel(true);
        }
    }

    private HttpRequest request(Map<String, String> environment) throws CommandException {
        URI uri = URI.create(location);
        if (uri.getHost() == null) {
            throw CommandException.usage(this + " has no valid host name, for example because of an underscore: use the"
                    + " IP address, or pipe the topology into --topology -");
        }
        HttpRequest.Builder request = HttpRequest.newBuilder(uri).header("Accept", "text/plain, application/json, */*");
        Optional<String> authorization = Optional.ofNullable(uri.getUserInfo())
                .map(login -> "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)))
                .or(() -> Optional.ofNullable(environment.get(AUTHORIZATION_VARIABLE)));
        if (authorization.isPresent()) {
            TlsOptions.checkEncryption(options, location, toString());
            request.header("Authorization", authorization.get().strip());
        }
        return request.build();
    }

    private byte[] body(HttpResponse<InputStream> response) throws IOException, CommandException {
        try (InputStream body = response.body()) {
            int status = response.statusCode();
            if (status == 200) {
                return body.readNBytes(TopologyFile.MAX_BYTES + 1);
            }
            throw CommandException.failure(this + " returned status " + status
                    + (status == 401 || status == 403
                            ? ": set " + AUTHORIZATION_VARIABLE + " to the value of its Authorization header"
                            : ": check the path, and that the application exposes this endpoint"));
        }
    }

    /** Returns the option for messages, without the password or the query of a URL. */
    @Override
    public String toString() {
        return "--topology " + (isUrl() ? location.replaceFirst("//.*@", "//").replaceFirst("\\?.*", "") : location);
    }
}
