package dev.topoxy.app.config.connection;

import dev.topoxy.app.config.schema.SectionReader;
import dev.topoxy.app.config.syntax.ConfigNode.Scalar;
import dev.topoxy.core.address.HostPort;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reports the settings of a {@code client.properties} that name other brokers than those that Topoxy uses, such as
 * {@code spring.kafka.streams.bootstrap-servers} or {@code %prod.kafka.bootstrap.servers}. Two settings name the same
 * brokers if they share an address.
 *
 * @param file all settings of the file
 */
record UnreadServers(SectionReader upstream, Map<String, Scalar> file) {

    private static final String CHOOSE = "set --bootstrap-servers, or bootstrap.servers, to the brokers for Topoxy";

    private static final Pattern REFERENCE = Pattern.compile("\"?\\$\\{([\\w.-]+)}\"?");

    /** Spring Cloud Stream adds this port to a host that has none. */
    private static final String DEFAULT_PORT = ":9092";

    /** Refuses each such setting, because Topoxy has no brokers. */
    void refuseAll() {
        settings().forEach(setting -> error(setting, "is not read by Topoxy: " + CHOOSE));
    }

    /**
     * Warns of each setting that names other brokers.
     *
     * @param source where the brokers in use are set
     * @param isOfSpring whether they come from Spring's setting for all clients. Kafka Streams prefers a setting of its
     *     own to that one, so Topoxy cannot tell which cluster is meant, and refuses the file
     */
    void compareWith(List<HostPort> inUse, String source, boolean isOfSpring) {
        settings().filter(setting -> !names(setting.getValue().text(), inUse)).forEach(setting -> {
            if (isOfSpring && PropertyName.isOfStreams(setting.getKey())) {
                error(setting, "differs from " + source + ", and takes precedence in Kafka Streams: " + CHOOSE);
            } else {
                upstream.warn(
                        setting.getValue().origin(),
                        setting.getKey(),
                        "is not used, and names other brokers: Topoxy uses " + source);
            }
        });
    }

    private Stream<Map.Entry<String, Scalar>> settings() {
        return file.entrySet().stream()
                .filter(setting -> PropertyName.namesBrokers(setting.getKey())
                        && !setting.getValue().text().isEmpty());
    }

    /** Does not parse the value as {@link BootstrapServers} does, because another program decides what is valid. */
    private boolean names(String value, List<HostPort> brokers) {
        Matcher reference = REFERENCE.matcher(value);
        Scalar referred = reference.matches()
                ? file.get(PropertyName.of(reference.group(1)).inKafka())
                : null;
        return Stream.of((referred == null ? value : referred.text()).split("[\\s,\"]+"))
                .map(address -> address.replaceFirst("^\\w+://", "").replaceFirst("/$", ""))
                .flatMap(address -> Stream.of(address, address + DEFAULT_PORT))
                .anyMatch(address -> brokers.stream().map(HostPort::toString).anyMatch(address::equalsIgnoreCase));
    }

    private void error(Map.Entry<String, Scalar> setting, String message) {
        upstream.error(setting.getValue().origin(), setting.getKey(), message);
    }
}
