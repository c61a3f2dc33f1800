package dev.topoxy.app.config.connection;

import dev.topoxy.app.config.schema.ValueType;
import dev.topoxy.app.config.schema.ValueType.ListOf;
import dev.topoxy.app.config.schema.ValueType.Single;
import dev.topoxy.app.config.schema.ValueTypes;
import dev.topoxy.app.config.syntax.ConfigErrors;
import dev.topoxy.app.config.syntax.ConfigNode;
import dev.topoxy.core.address.HostPort;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * The parsed value of the setting {@code bootstrap.servers}: the addresses of brokers, and the security protocol if the
 * addresses start with a scheme.
 *
 * @param protocol the scheme of addresses such as {@code SASL_SSL://broker1:9093}
 */
public record BootstrapServers(List<HostPort> addresses, Optional<SecurityProtocol> protocol) {

    static final BootstrapServers NONE = new BootstrapServers(List.of(), Optional.empty());

    /** Parses one or more addresses. Unlike in other list settings, empty entries and duplicates are ignored. */
    public static final ValueType<BootstrapServers> TYPE = new ValueType<>() {
        private final ListOf<Server> list = new ListOf<>(new Single<>("host:port", BootstrapServers::server));

        @Override
        public String description() {
            return list.description();
        }

        @Override
        public Optional<BootstrapServers> read(ConfigNode value, String path, ConfigErrors errors) {
            ConfigNode listed = value;
            if (value instanceof ConfigNode.Scalar scalar) {
                List<ConfigNode.Scalar> parts =
                        scalar.parts().filter(part -> !part.text().isBlank()).toList();
                listed = new ConfigNode.Sequence(value.origin(), List.copyOf(parts));
            }
            if (listed instanceof ConfigNode.Sequence sequence
                    && sequence.items().isEmpty()) {
                errors.add(value.origin(), path, "is empty: specify host:port, like broker1:9092");
                return Optional.empty();
            }
            return list.read(listed, path, errors).map(servers -> {
                List<SecurityProtocol> protocols = servers.stream()
                        .flatMap(server -> server.protocol.stream())
                        .distinct()
                        .toList();
                if (protocols.size() > 1) {
                    errors.add(value.origin(), path, "mixes the protocols " + protocols + ": use the same for all");
                }
                return new BootstrapServers(
                        servers.stream().map(Server::address).distinct().toList(),
                        protocols.stream().findFirst());
            });
        }
    };

    private record Server(HostPort address, Optional<SecurityProtocol> protocol) {}

    private static Server server(String text) {
        // These messages do not repeat the text, because URLs and connection strings may contain a password.
        if (text.contains("@") || text.contains("=")) {
            throw new IllegalArgumentException("contains '@' or '=': specify only host:port, like broker1:9092, and put"
                    + " credentials into a client.properties");
        }
        String[] parts = text.split("://", 2);
        if (parts.length == 1) {
            return new Server(ValueTypes.hostPort(text), Optional.empty());
        }
        SecurityProtocol protocol = Arrays.stream(SecurityProtocol.values())
                .filter(each -> each.name.equalsIgnoreCase(parts[0]))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "has a scheme that does not tell whether the brokers use" + " TLS: use one of "
                                + String.join(", ", SecurityProtocol.names()) + ", or only host:port"));
        return new Server(ValueTypes.hostPort(parts[1].replaceFirst("/$", "")), Optional.of(protocol));
    }
}
