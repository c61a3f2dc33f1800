package dev.topoxy.app.config.admin;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.tls.ServerTlsSettings;
import java.util.List;
import java.util.Optional;

/**
 * The settings of the admin server.
 *
 * @param listen the address, or empty if the server is disabled
 * @param tls the TLS settings, or empty for plain HTTP
 * @param access the tokens, the single sign-on and their roles
 * @param open the endpoints that need no login
 * @param allowedHosts host names that requests without a token may use
 */
public record AdminConfig(
        Optional<HostPort> listen,
        Optional<ServerTlsSettings> tls,
        AdminAccess access,
        Open open,
        List<String> allowedHosts) {

    /** The endpoints that need no login. {@code METRICS} includes the health checks. */
    public enum Open {
        NOTHING,
        HEALTH,
        METRICS
    }

    public AdminConfig {
        allowedHosts = List.copyOf(allowedHosts);
    }

    public AdminConfig withAccess(AdminAccess other) {
        return new AdminConfig(listen, tls, other, open, allowedHosts);
    }
}
