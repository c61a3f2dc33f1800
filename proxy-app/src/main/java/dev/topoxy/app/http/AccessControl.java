package dev.topoxy.app.http;

import dev.topoxy.app.config.admin.AdminConfig;
import dev.topoxy.app.config.admin.Role;
import dev.topoxy.app.http.Caller.Login;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which requests to the admin port are allowed. If a login is configured, every request needs one, except for
 * the web page's files and the endpoints that {@code admin.open} exempts. The caller must also have the role that the
 * route requires. Immutable.
 *
 * <p>Requests without a token must address the server by IP address or by an allowed host name. This prevents DNS
 * rebinding, in which a malicious web site points its own host name at this server. The site's scripts could then read
 * responses, and forge the headers of a reverse proxy, from a visitor's browser. With TLS, this check is not needed,
 * because the browser rejects a certificate for a different name.
 *
 * <p>Cross-origin requests from browsers are also rejected, unless they only read and either have a token or fetch the
 * web page's files. Such requests consume resources even if the other site cannot read the response, and they carry the
 * user's login cookie for a reverse proxy.
 */
public final class AccessControl {

    /** The type of an endpoint, which determines whether it can be used without a login. */
    public enum Access {
        /** Health checks, which return only the health status. */
        HEALTH,
        /** Metrics of the whole proxy. */
        METRICS,
        /** Files of the web page, which contain no data. */
        PAGE,
        DATA
    }

    private final AdminConfig config;
    private final AdminPort port;
    private final Authenticator authenticator;

    /** Creates the access control. Reads the token files, so it may block. */
    AccessControl(AdminConfig config, AdminPort port) {
        this(config, port, new Authenticator(config.access()));
    }

    private AccessControl(AdminConfig config, AdminPort port, Authenticator authenticator) {
        this.config = config;
        this.port = port;
        this.authenticator = authenticator;
    }

    /** Returns the access control for changed settings. Reads the token files again, so it may block. */
    AccessControl with(AdminConfig changed) {
        return new AccessControl(changed, port, authenticator.with(changed.access()));
    }

    Caller identify(RequestCredentials credentials) {
        return authenticator.identify(credentials);
    }

    /** Returns the error response for a rejected request to a route, or empty if the request is allowed. */
    Optional<AdminResponse> rejection(AdminRequest request, Route route) {
        return rejection(request, route.access())
                .or(() -> isOpen(route.access())
                        ? Optional.empty()
                        : missingRole(request, route).map(detail -> AdminResponse.problem(403, detail)));
    }

    /** Returns the error response for a request that is rejected regardless of the caller's role. */
    Optional<AdminResponse> rejection(AdminRequest request, Access access) {
        boolean hasToken = request.caller().login() == Login.TOKEN;
        if (request.caller().equals(Caller.UNKNOWN) && !isOpen(access)) {
            return Optional.of(AdminResponse.problem(
                    401, authenticator.advice(), Map.of("WWW-Authenticate", "Bearer realm=\"topoxy\"")));
        }
        // If a login is required, the page's files may be fetched under any host name, because the page gets no data
        // without that login.
        boolean anyHost =
                hasToken || port.tls().isPresent() || (authenticator.requiresLogin() && access == Access.PAGE);
        // Load balancers may send health checks without a host name. Browsers always send one.
        if (!anyHost && !request.host().map(this::isAllowedHost).orElse(access == Access.HEALTH)) {
            return Optional.of(AdminResponse.problem(
                    403,
                    "The host name in the request is not allowed. Use the IP address, or add the name to"
                            + " admin.allowed.hosts."));
        }
        // A cross-origin change is rejected even with a token, because a reverse proxy may have added the token.
        if (request.crossOrigin() && (request.isChange() || (!hasToken && access != Access.PAGE))) {
            return Optional.of(AdminResponse.problem(403, "Cross-origin requests to this server are not allowed."));
        }
        return Optional.empty();
    }

    /**
     * Returns why the caller lacks the role for a request, or empty if the caller has it. The result never depends on
     * whether an application exists. A read request passes if the caller may view any application, because the endpoint
     * then filters its data by the caller's applications. Only the proxy's own metrics need the role for all
     * applications.
     */
    private static Optional<String> missingRole(AdminRequest request, Route route) {
        Caller caller = request.caller();
        Role role = route.role();
        List<String> patterns = caller.patterns(role);
        if (patterns.isEmpty()) {
            return Optional.of(
                    switch (caller.login()) {
                        case NONE ->
                            "Publishing is disabled, because this admin port has no login. Start Topoxy with"
                                    + " --admin-publish anyone (admin.publish: anyone in a file), or set admin.token and"
                                    + " send it.";
                        case TOKEN ->
                            "The " + caller + " lacks the role " + role.word()
                                    + ". Use another token, or change its role in admin.tokens.";
                        case SSO ->
                            "The " + caller + " lacks the role " + role.word()
                                    + ". Add the user, or one of their groups, to admin.sso.roles.";
                    });
        }
        boolean allowed = role == Role.VIEW
                ? route.access() != Access.METRICS || caller.mayForAll(role)
                : request.application().map(name -> caller.may(role, name)).orElse(caller.mayForAll(role));
        if (allowed) {
            return Optional.empty();
        }
        String needed = request.application().isPresent() ? "this application." : "all applications.";
        return Optional.of("The " + caller + " has the role " + role.word() + " only for "
                + String.join(", ", patterns) + ". The request needs it for " + needed
                + (route.access() == Access.METRICS ? " Use /metrics/applications." : ""));
    }

    private boolean isOpen(Access access) {
        return switch (access) {
            case PAGE -> true;
            case HEALTH -> config.open() != AdminConfig.Open.NOTHING;
            case METRICS -> config.open() == AdminConfig.Open.METRICS;
            case DATA -> false;
        };
    }

    private boolean isAllowedHost(String hostHeader) {
        String host = withoutPort(hostHeader.toLowerCase(Locale.ROOT));
        return Stream.concat(Stream.of("localhost", port.address().host()), config.allowedHosts().stream())
                        .anyMatch(host::equalsIgnoreCase)
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host);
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
