package dev.topoxy.app.config;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.tls.ServerTlsSettings;
import java.util.List;
import java.util.Optional;

/**
 * The settings of the admin server.
 *
 * @param listen the address, or empty if the server is disabled
 * @param tls the TLS settings, or empty for plain HTTP
 * @param access who may do what
 * @param open what is served without a login
 * @param allowedHosts host names that requests without a token may use
 */
public record AdminConfig(
        Optional<HostPort> listen,
        Optional<ServerTlsSettings> tls,
        AdminAccess access,
        Open open,
        List<String> allowedHosts) {

    /** What is served without a login. */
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
