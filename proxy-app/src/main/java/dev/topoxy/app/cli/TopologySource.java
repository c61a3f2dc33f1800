package dev.topoxy.app.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.filters.topology.file.TopologyFile;
import dev.topoxy.filters.topology.file.TopologyFormatException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads the output of {@code Topology#describe()} for {@code topoxy publish-topology}, from the file, URL or standard
 * input that {@code --topology} names.
 */
record TopologySource(String location) {

    static final String AUTHORIZATION_VARIABLE = "TOPOXY_URL_AUTHORIZATION";

    private static final Pattern URL = Pattern.compile("(?i)https?://.*");
    private static final int TIMEOUT_MS = 30_000;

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
        try (InputStream in = isUrl() ? connect(environment) : Files.newInputStream(Path.of(location))) {
            return TopologyFile.text(in);
        }
    }

    /**
     * Opens the URL. Does not follow redirects, because they may lead to a login page or send the credentials to
     * another server.
     */
    private InputStream connect(Map<String, String> environment) throws IOException, CommandException {
        URI uri = URI.create(location);
        var connection = (HttpURLConnection) uri.toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Accept", "text/plain, application/json, */*");
        Optional.ofNullable(uri.getUserInfo())
                .map(login -> "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)))
                .or(() -> Optional.ofNullable(environment.get(AUTHORIZATION_VARIABLE)))
                .ifPresent(value -> connection.setRequestProperty("Authorization", value.strip()));
        int status = connection.getResponseCode();
        if (status == HttpURLConnection.HTTP_OK) {
            return connection.getInputStream();
        }
        connection.disconnect();
        throw CommandException.failure(this + " returned status " + status
                + (status == HttpURLConnection.HTTP_UNAUTHORIZED || status == HttpURLConnection.HTTP_FORBIDDEN
                        ? ": set " + AUTHORIZATION_VARIABLE + " to the value of its Authorization header"
                        : ": check the path, and that the application exposes this endpoint"));
    }

    /** Returns the option for messages, without the password or the query of a URL. */
    @Override
    public String toString() {
        return "--topology " + (isUrl() ? location.replaceFirst("//.*@", "//").replaceFirst("\\?.*", "") : location);
    }
}
