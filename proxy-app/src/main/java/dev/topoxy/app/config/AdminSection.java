package dev.topoxy.app.config;

import dev.topoxy.app.config.ValueType.Single;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.tls.ClientAuthentication;
import dev.topoxy.core.tls.ServerTlsSettings;
import dev.topoxy.filters.fleet.Mode;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The settings of the admin server. It must be protected if other machines can access it. */
final class AdminSection {

    /** Contains the default of {@code admin.listen}, so that containers can change it without a file. */
    private static final String LISTEN_VARIABLE = "TOPOXY_ADMIN_LISTEN";

    static final ConfigKey<Optional<HostPort>> LISTEN = ConfigKey.of(
            "listen",
            new Single<>(
                    "host:port or none",
                    text -> text.equalsIgnoreCase("none") ? Optional.empty() : Optional.of(Types.hostPort(text))),
            "127.0.0.1:9190",
            "Address for health checks, metrics, the API and the web page. `none` disables them. The environment "
                    + "variable `" + LISTEN_VARIABLE + "` changes the default.");
    private static final ConfigKey<AdminConfig.Open> OPEN = ConfigKey.of(
            "open",
            Types.oneOf(AdminConfig.Open.class),
            "health",
            "What is served without a token: `nothing`, `health` (`/livez`, `/readyz`, `/startupz`) or `metrics` "
                    + "(health and `/metrics`). The static files of the web page are always served.");
    static final ConfigKey<ServedApplications> APPLICATIONS = ConfigKey.of(
            "applications",
            Types.oneOf(ServedApplications.class),
            "all",
            "`all`, or `own` to serve only the applications that connect through this proxy, whatever the caller's"
                    + " role. Set `own` in sidecars that share a store.");
    private static final ConfigKey<List<String>> ALLOWED_HOSTS = ConfigKey.optional(
            "allowed.hosts",
            Types.HOST_NAMES,
            "`localhost` and the host of `listen`",
            "Host names that requests without a token may use, in addition to IP addresses. This protects against"
                    + " web sites that access the server through a visitor's browser (DNS rebinding). Not needed with"
                    + " `tls`.");
    private static final ConfigKey<Boolean> INSECURE = ConfigKey.of(
            "insecure",
            Types.BOOLEAN,
            "false",
            "Set `true` to allow access from other machines without a token or without TLS, for example if a "
                    + "reverse proxy provides both.");

    static final Section SECTION = new Section(
            "admin",
            "Health checks, metrics, the API and the web page. See [Admin " + "port](security.md#admin-port).",
            List.of(
                    LISTEN,
                    AccessSection.ADMIN_TOKEN,
                    AccessSection.PUBLISH,
                    OPEN,
                    APPLICATIONS,
                    ALLOWED_HOSTS,
                    INSECURE),
            List.of(TlsSection.ADMIN, AccessSection.TOKENS, AccessSection.SSO));

    private AdminSection() {}

    static AdminConfig read(SectionReader admin, Map<String, String> environment) {
        Optional<HostPort> listen = listen(admin, environment);
        AdminAccess access = AccessSection.read(admin);
        Optional<ServerTlsSettings> tls =
                admin.optionalSection(TlsSection.ADMIN).flatMap(section -> TlsSection.readServer(section, List.of()));
        if (!admin.getOrDefault(INSECURE)) {
            listen.filter(address -> !isLoopback(address.host()))
                    .ifPresent(address -> checkProtection(admin, address, access, tls));
        }
        return new AdminConfig(
                listen,
                tls,
                access,
                admin.getOrDefault(OPEN),
                admin.get(ALLOWED_HOSTS).orElse(List.of()));
    }

    private static Optional<HostPort> listen(SectionReader admin, Map<String, String> environment) {
        String variable = environment.getOrDefault(LISTEN_VARIABLE, "");
        return admin.has(LISTEN) || variable.isBlank()
                ? admin.getOrDefault(LISTEN)
                : admin.parse(LISTEN, LISTEN_VARIABLE, variable).orElse(Optional.empty());
    }

    private static void checkProtection(
            SectionReader admin, HostPort address, AdminAccess access, Optional<ServerTlsSettings> tls) {
        String exposed = "'" + address + "' can be reached from other machines";
        boolean requiresCertificates = tls.filter(settings -> settings.clientAuth() == ClientAuthentication.REQUIRED)
                .isPresent();
        if (!access.requiresLogin() && !requiresCertificates) {
            admin.error(
                    LISTEN,
                    exposed + ", but no token is set: set admin.token, listen on 127.0.0.1, or set admin.insecure: true"
                            + " if access is restricted in another way");
        } else if (tls.isEmpty() && !access.tokens().isEmpty()) {
            admin.warn(
                    LISTEN,
                    exposed + ", and the token is sent without encryption: set admin.tls, listen on 127.0.0.1, or set"
                            + " admin.insecure: true if a reverse proxy provides TLS");
        }
    }

    /** Checks {@code admin.applications} against the mode and the clusters. */
    static void checkApplications(SectionReader admin, AdminConfig config, Mode mode, List<ClusterConfig> clusters) {
        if (admin.getOrDefault(APPLICATIONS) == ServedApplications.OWN) {
            if (mode == Mode.VIEWER) {
                admin.error(APPLICATIONS, "'own' leaves nothing to show, because a viewer has no clients: set all");
            } else if (clusters.stream().anyMatch(ClusterConfig::discover)) {
                admin.error(APPLICATIONS, "'own' hides all that discover finds: set all, or remove discover");
            }
        } else if (mode == Mode.SIDECAR
                && clusters.stream().anyMatch(ClusterConfig::hasSharedStore)
                && config.listen()
                        .filter(address -> !isLoopback(address.host()))
                        .isPresent()) {
            admin.warn(
                    APPLICATIONS,
                    "this sidecar serves all applications in the shared store, including those of other teams: set"
                            + " admin.applications: own");
        }
    }

    /** Unknown host names count as loopback. Binding the listener reports them. */
    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return true;
        }
    }
}
