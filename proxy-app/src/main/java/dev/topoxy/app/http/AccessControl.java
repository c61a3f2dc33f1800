package dev.topoxy.app.http;

import dev.topoxy.app.config.AdminConfig;
import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which requests are allowed. If a token is configured, all requests must contain it, except those for
 * endpoints that the configuration opens. Requests without the token must address the server by IP address or by an
 * allowed host name. Otherwise, a web site could point its host name at this server and read responses in the browser
 * of a visitor (DNS rebinding). With TLS, the browser prevents this, because the certificate has another name.
 * Cross-origin requests from browsers are also rejected. They consume resources even if the page cannot read the
 * response.
 */
public final class AccessControl {

    /** The type of an endpoint, which determines the access without a token. */
    public enum Access {
        /** Health checks, which return only the health status. */
        HEALTH,
        METRICS,
        /** Files of the web page, which contain no data. */
        PAGE,
        DATA
    }

    private static final String SCHEME = "Bearer ";

    private final Optional<byte[]> token;
    private final AdminConfig.Open open;
    private final boolean tls;
    private final Set<String> hosts = new HashSet<>();

    /** @param tls whether the server uses TLS */
    AccessControl(AdminConfig config, boolean tls) {
        token = config.token().map(text -> text.getBytes(StandardCharsets.UTF_8));
        open = config.open();
        this.tls = tls;
        hosts.add("localhost");
        config.listen().ifPresent(listen -> hosts.add(listen.host().toLowerCase(Locale.ROOT)));
        config.allowedHosts().forEach(host -> hosts.add(host.toLowerCase(Locale.ROOT)));
    }

    /** Returns the error response for a rejected request, or empty if the request is allowed. */
    Optional<AdminResponse> rejection(AdminRequest request, Access access) {
        if (isAuthenticated(request)) {
            return Optional.empty();
        }
        if (token.isPresent() && !isOpen(access)) {
            return Optional.of(AdminResponse.problem(
                    401,
                    "Send the header 'Authorization: Bearer TOKEN' with the value of admin.token.",
                    Map.of("WWW-Authenticate", "Bearer realm=\"topoxy\"")));
        }
        // With a token, the page shows no data before a person has entered the token.
        boolean anyHost = tls || (token.isPresent() && access == Access.PAGE);
        // Load balancers may send health checks without a host name. Browsers always send one.
        if (!anyHost && !request.host().map(this::isAllowedHost).orElse(access == Access.HEALTH)) {
            return Optional.of(AdminResponse.problem(
                    403,
                    "The host name in the request is not allowed. Use the IP address, or add the name to"
                            + " admin.allowed.hosts."));
        }
        if (request.crossOrigin() && access != Access.PAGE) {
            return Optional.of(AdminResponse.problem(403, "Cross-origin requests to this server are not allowed."));
        }
        return Optional.empty();
    }

    /** Returns whether the request contains the token. */
    boolean isAuthenticated(AdminRequest request) {
        return token.isPresent()
                && request.authorization().isPresent()
                && isValidToken(request.authorization().get());
    }

    private boolean isOpen(Access access) {
        return switch (access) {
            case PAGE -> true;
            case HEALTH -> open != AdminConfig.Open.NOTHING;
            case METRICS -> open == AdminConfig.Open.METRICS;
            case DATA -> false;
        };
    }

    private boolean isValidToken(String authorization) {
        return authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                && MessageDigest.isEqual(
                        token.orElseThrow(),
                        authorization.substring(SCHEME.length()).strip().getBytes(StandardCharsets.UTF_8));
    }

    private boolean isAllowedHost(String hostHeader) {
        String host = withoutPort(hostHeader.toLowerCase(Locale.ROOT));
        return hosts.contains(host) || NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }

    private static String withoutPort(String host) {
        if (host.startsWith("[")) {
            int end = host.indexOf(']');
            return end < 0 ? host : host.substring(1, end);
        }
        int colon = host.indexOf(':');
        return colon < 0 ? host : host.substring(0, colon);
    }
}
