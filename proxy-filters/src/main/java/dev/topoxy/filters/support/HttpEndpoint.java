package dev.topoxy.filters.support;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.tls.HttpClientTls;
import dev.topoxy.core.tls.TlsSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * An HTTP server that Topoxy sends data to, and how to reach it.
 *
 * @param name the name of the server in logs. It must not contain a secret part of the URL.
 * @param headers the headers of each request, such as credentials; never logged
 * @param tls trusted CAs and the client's certificate; empty for Java's defaults
 * @param proxy the HTTP proxy; empty for the proxy in Java's system properties, if any
 * @param timeout the time limit for sending a request and receiving the whole response
 */
public record HttpEndpoint(
        URI url,
        String name,
        Map<String, String> headers,
        Optional<TlsSettings> tls,
        Optional<HostPort> proxy,
        Duration timeout) {

    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    public HttpEndpoint {
        headers = Map.copyOf(headers);
    }

    /** Returns an endpoint that is reached with Java's defaults. */
    public static HttpEndpoint of(URI url, Map<String, String> headers, Duration timeout) {
        return new HttpEndpoint(url, withoutQuery(url), headers, Optional.empty(), Optional.empty(), timeout);
    }

    /** Returns a URL without its query, because the query may contain an API key. */
    public static String withoutQuery(URI url) {
        return url.toString().split("\\?", 2)[0];
    }

    /**
     * Creates an HTTP client, and reads the TLS files for it. The client follows no redirects, because a redirect could
     * send credentials to another server.
     */
    HttpClient newClient() throws IOException {
        HttpClient.Builder client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(timeout);
        if (tls.isPresent()) {
            client.sslContext(HttpClientTls.context(tls.get())).sslParameters(HttpClientTls.parameters(tls.get()));
        }
        proxy.ifPresent(address ->
                client.proxy(ProxySelector.of(InetSocketAddress.createUnresolved(address.host(), address.port()))));
        return client.build();
    }

    @Override
    public String toString() {
        return name;
    }
}
