package dev.topoxy.app.config.cluster;

import dev.topoxy.app.config.schema.ValueType;
import dev.topoxy.app.config.schema.ValueType.Single;
import dev.topoxy.app.config.schema.ValueTypes;
import dev.topoxy.app.config.syntax.ConfigErrors;
import dev.topoxy.app.config.syntax.ConfigNode;
import dev.topoxy.core.address.NodePorts;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the setting {@code brokers.ports}, the proxy's ports on which clients reach the brokers: a range such as
 * {@code 19093-19101}, or a map of node ids to ports.
 */
final class BrokerPortsType implements ValueType<NodePorts> {
    private static final Pattern RANGE = Pattern.compile("\\s*(\\d{1,5})\\s*-\\s*(\\d{1,5})\\s*");

    private static final Single<NodePorts> AS_RANGE =
            new Single<>("first-last or a map of node ids to ports", BrokerPortsType::range);
    private static final Single<Integer> PORT = new Single<>("a port", BrokerPortsType::port);

    @Override
    public String description() {
        return AS_RANGE.description();
    }

    @Override
    public Optional<NodePorts> read(ConfigNode value, String path, ConfigErrors errors) {
        if (!(value instanceof ConfigNode.Mapping mapping)) {
            return AS_RANGE.read(value, path, errors);
        }
        if (mapping.entries().isEmpty()) {
            errors.add(value.origin(), path, "is empty: specify node ids and ports, like {1: 19093}");
        }
        SortedMap<Integer, Integer> ports = new TreeMap<>();
        mapping.entries().forEach((key, entry) -> {
            String entryPath = path + "." + key;
            try {
                int nodeId = ValueTypes.number(key, "a node id", 0, Integer.MAX_VALUE);
                PORT.read(entry.value(), entryPath, errors).ifPresent(port -> {
                    if (ports.containsValue(port)) {
                        errors.add(
                                entry.value().origin(),
                                entryPath,
                                "port " + port + " is already used for another node");
                    } else {
                        ports.put(nodeId, port);
                    }
                });
            } catch (IllegalArgumentException e) {
                errors.add(entry.key(), entryPath, String.valueOf(e.getMessage()));
            }
        });
        return ports.isEmpty() ? Optional.empty() : Optional.of(new NodePorts.Explicit(ports));
    }

    private static NodePorts range(String text) {
        Matcher range = RANGE.matcher(text);
        if (!range.matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a port range: specify first-last, like 19093-19153");
        }
        int first = port(range.group(1));
        int last = port(range.group(2));
        if (last < first) {
            throw new IllegalArgumentException("'" + text + "' is not in ascending order: put the lower port first");
        }
        return new NodePorts.Range(first, last, 0);
    }

    private static int port(String text) {
        return ValueTypes.number(text, "a port", 1, 65535);
    }
}
