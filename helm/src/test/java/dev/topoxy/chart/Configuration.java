package dev.topoxy.chart;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.ProxyConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Loads a rendered configuration as Topoxy would in its pod. */
final class Configuration {
    private static final String MOUNTS = "/etc/topoxy/";

    /** Matches a path, or the directory and file in a variable of a config provider. */
    private static final Pattern FILE = Pattern.compile(Pattern.quote(MOUNTS) + "([\\w.-]+[/:][\\w./-]+)");

    private static final Pattern BROKER = Pattern.compile("bootstrap\\.servers: ([\\w.-]+:\\d+)");

    /** Values for all variables in the rendered configurations. */
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "TOPOXY_ADMIN_TOKEN", "11111111-2222-3333-4444-555555555555",
            "TOPOXY_SSO_PASSWORD", "0123456789abcdef0123456789abcdef",
            "TOPOXY_NAMESPACE", "orders",
            "TOPOXY_STORE_PASSWORD", "p",
            "TOPOXY_STORE_CERTIFICATE", "c",
            "TOPOXY_STORE_KEY", "k");

    private Configuration() {}

    /** Creates the files that the chart would mount in a directory, and loads the configuration. */
    static ProxyConfig load(Path directory, String configuration) throws IOException {
        for (MatchResult found : FILE.matcher(configuration).results().toList()) {
            String file = found.group(1).replace(':', '/');
            Path path = directory.resolve(file);
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.endsWith(".properties") ? clientFor(configuration) : "content-of-" + file);
        }
        try {
            return new ConfigLoader(directory, ENVIRONMENT)
                    .fromText("topoxy.yaml", configuration.replace(MOUNTS, directory + "/"));
        } catch (InvalidConfigException e) {
            throw new AssertionError(e.errors().toString(), e);
        }
    }

    /** Returns a {@code client.properties} for the configuration's brokers, if it names any. */
    private static String clientFor(String configuration) {
        Matcher broker = BROKER.matcher(configuration);
        return "bootstrap.servers=SSL://" + (broker.find() ? broker.group(1) : "kafka:9093");
    }
}
