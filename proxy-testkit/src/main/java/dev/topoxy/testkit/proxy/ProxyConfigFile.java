package dev.topoxy.testkit.proxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Writes configuration files for a proxy with one cluster. */
public final class ProxyConfigFile {

    private ProxyConfigFile() {}

    /** Returns the setting of a cluster for a {@code file} store, as one line of YAML. */
    public static String fileStore(Path directory) {
        return "topology.description: {group.streams.topology.description.class: file, plugin.config: {directory: '%s'}}"
                .formatted(directory);
    }

    /**
     * Writes a configuration file.
     *
     * @param topologyDescription settings of the section {@code topology.description}; the values are YAML
     */
    public static Path write(
            Path directory,
            String cluster,
            String bootstrapServers,
            String listen,
            Map<String, String> topologyDescription) {
        StringBuilder yaml = new StringBuilder("clusters:\n");
        yaml.append("  - name: ").append(cluster).append('\n');
        yaml.append("    bootstrap.servers: ").append(bootstrapServers).append('\n');
        yaml.append("    listen: ").append(listen).append('\n');
        yaml.append("    topology.description:\n");
        topologyDescription.forEach((name, value) ->
                yaml.append("      ").append(name).append(": ").append(value).append('\n'));
        try {
            return Files.writeString(Files.createTempFile(directory, "topoxy", ".yaml"), yaml);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
