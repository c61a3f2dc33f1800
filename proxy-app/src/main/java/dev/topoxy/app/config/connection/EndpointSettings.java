package dev.topoxy.app.config.connection;

import dev.topoxy.app.config.schema.ConfigKey;
import dev.topoxy.app.config.schema.Section;
import dev.topoxy.app.config.schema.SectionReader;
import dev.topoxy.app.config.schema.ValueType.MapOf;
import dev.topoxy.app.config.schema.ValueType.Single;
import dev.topoxy.app.config.schema.ValueTypes;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.tls.PlainHttp;
import dev.topoxy.filters.support.HttpEndpoint;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Defines and reads the settings of an HTTP server that Topoxy sends data to: URL, credentials, headers, TLS and
 * timeout. Used for the configuration sections of webhooks, the OpenTelemetry collector and the data catalog.
 */
public final class EndpointSettings {

    private static final String AUTHORIZATION = "Authorization";

    private static final ConfigKey<String> TOKEN =
            ConfigKey.optional("token", ValueTypes.TOKEN, "none", "Bearer token. Best set as `${VARIABLE}`.");
    private static final ConfigKey<String> USERNAME = ConfigKey.optional(
            "username", ValueTypes.NON_EMPTY_TEXT, "none", "User name for Basic authentication, instead of `token`.");
    private static final ConfigKey<String> PASSWORD = ConfigKey.optional(
            "password", ValueTypes.SECRET, "none", "Password for Basic authentication. Best set as `${VARIABLE}`.");
    private static final ConfigKey<Map<String, String>> HEADERS = ConfigKey.optional(
            "headers",
            new MapOf<>("values", ValueTypes.TEXT),
            "none",
            "Further headers of each request, such as `api-key`. Their values are never logged.");
    private static final ConfigKey<Boolean> ALLOW_PLAINTEXT = ConfigKey.of(
            "allow.plaintext",
            ValueTypes.BOOLEAN,
            "false",
            "Whether `token`, `password` and `headers` may go to another machine over plain HTTP.");
    private static final ConfigKey<HostPort> PROXY = ConfigKey.optional(
            "proxy",
            new Single<>("host:port", text -> ValueTypes.HOST_PORT.parser().apply(text.replaceAll("^http://|/$", ""))),
            "as in Java's `https.proxyHost`",
            "HTTP proxy through which the server is reached.");
    private static final ConfigKey<Duration> TIMEOUT = ConfigKey.of(
            "timeout.ms",
            ValueTypes.millis(1, ValueTypes.HOUR_MS),
            String.valueOf(HttpEndpoint.DEFAULT_TIMEOUT.toMillis()),
            "Time limit for a request.");

    private final ConfigKey<URI> url;
    private final Section tls;
    private final Section section;

    /**
     * Defines a section.
     *
     * @param example an example URL for the reference documentation
     * @param more the other settings of the section
     */
    public EndpointSettings(String path, String help, String example, List<ConfigKey<?>> more) {
        this(
                path,
                help,
                ConfigKey.required(
                        "url", ValueTypes.HTTP_URL, "URL that receives POST requests, such as `" + example + "`."),
                more,
                List.of());
    }

    /** Defines a section with its own setting for the URL, and with further sections. */
    public EndpointSettings(
            String path, String help, ConfigKey<URI> url, List<ConfigKey<?>> more, List<Section> inner) {
        this.url = url;
        tls = TlsSection.httpClient(path + ".tls");
        List<ConfigKey<?>> keys =
                new ArrayList<>(List.of(url, TOKEN, USERNAME, PASSWORD, HEADERS, ALLOW_PLAINTEXT, PROXY, TIMEOUT));
        keys.addAll(more);
        section = new Section(
                path, help, keys, Stream.concat(Stream.of(tls), inner.stream()).toList());
    }

    public Section section() {
        return section;
    }

    /** Reads the settings. Returns empty if the URL is missing or invalid. */
    public Optional<HttpEndpoint> read(SectionReader reader) {
        return read(reader, reader.get(url), HttpEndpoint::withoutQuery);
    }

    /**
     * Reads the settings, but takes the URL from the caller, who may have it from an environment variable.
     *
     * @param name returns the text that logs show instead of the URL
     */
    public Optional<HttpEndpoint> read(SectionReader reader, Optional<URI> address, Function<URI, String> name) {
        Map<String, String> headers = headers(reader);
        var tlsSettings = reader.optionalSection(tls).map(TlsSection::readHttpClient);
        Optional<HostPort> proxy = reader.get(PROXY);
        Duration timeout = reader.getOrDefault(TIMEOUT);

        Optional<URI> plain = address.filter(each -> each.getScheme().equalsIgnoreCase("http"));
        boolean leavesMachine = plain.isPresent()
                && (PlainHttp.leavesMachine(plain.get().toString())
                        || proxy.filter(via -> PlainHttp.leavesMachine("http://" + via))
                                .isPresent());
        boolean allowsPlaintext = reader.getOrDefault(ALLOW_PLAINTEXT);
        if (tlsSettings.isPresent() && plain.isPresent()) {
            reader.error(url, "does not use TLS, but the section tls is set: use an https URL, or remove that section");
        } else if (leavesMachine && !headers.isEmpty() && !allowsPlaintext) {
            reader.error(
                    url,
                    "would get the token, password or headers unencrypted: use an https URL. If they are no secret,"
                            + " or something else protects this traffic, set 'allow.plaintext: true' in this section");
        }
        return address.map(each -> new HttpEndpoint(each, name.apply(each), headers, tlsSettings, proxy, timeout));
    }

    private static Map<String, String> headers(SectionReader reader) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        reader.get(HEADERS).ifPresent(headers::putAll);
        headers.forEach((name, value) -> check(reader, name, value));
        List<String> logins = new ArrayList<>();
        reader.get(TOKEN).filter(token -> !token.isEmpty()).ifPresent(token -> logins.add("Bearer " + token));
        if (reader.has(USERNAME) != reader.has(PASSWORD)) {
            reader.error("needs both username and password: set the missing one, or remove the other");
        }
        reader.get(USERNAME)
                .flatMap(user -> reader.get(PASSWORD).map(password -> user + ":" + password))
                .map(login -> Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)))
                .ifPresent(login -> logins.add("Basic " + login));
        for (String login : logins) {
            if (headers.put(AUTHORIZATION, login) != null) {
                reader.error("has more than one of token, username and the header Authorization: keep one of them");
            }
        }
        return headers;
    }

    private static void check(SectionReader reader, String name, String value) {
        try {
            HttpRequest.newBuilder().header(name, value);
        } catch (IllegalArgumentException e) {
            // Do not quote the exception, because its message may contain the header's value, which may be a secret.
            reader.error(
                    HEADERS,
                    "cannot send '" + name + "': remove it if HTTP itself sets it, and otherwise use only ASCII"
                            + " characters without line breaks");
        }
    }
}
