package dev.topoxy.app.config.cluster;

import dev.topoxy.app.config.schema.ConfigKey;
import dev.topoxy.app.config.schema.Quantities;
import dev.topoxy.app.config.schema.SectionReader;
import dev.topoxy.app.config.schema.Suggestion;
import dev.topoxy.app.config.syntax.ConfigNode;
import dev.topoxy.app.config.syntax.Origin;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.client.PluginClasses;
import dev.topoxy.filters.description.store.BuiltInStores;
import dev.topoxy.filters.description.store.FileTopologyStore;
import dev.topoxy.filters.description.store.StoreConfigKeys;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;

/**
 * Validates the settings of a built-in description store in {@code plugin.config}, converts their units, and fills in
 * the directory of the {@code file} description store.
 */
final class StoreConfig {
    /**
     * The largest edit distance at which an unknown Kafka client setting counts as a misspelled known one, which is an
     * error. Other unknown client settings are allowed, because Kafka clients accept them.
     */
    private static final int MAX_TYPOS = 2;

    private final SectionReader topology;
    private final ConfigKey<Map<String, String>> setting;
    private final String store;
    private final StoreConfigKeys keys;

    private StoreConfig(
            SectionReader topology, ConfigKey<Map<String, String>> setting, String store, StoreConfigKeys keys) {
        this.topology = topology;
        this.setting = setting;
        this.store = store;
        this.keys = keys;
    }

    /**
     * Returns the settings to pass to the description store or plugin. Only the settings of built-in stores are
     * validated and converted.
     *
     * @param topology the section that contains the setting
     * @param cluster the name of the cluster, which is used in the default directory
     * @param access how to reach the cluster. Its bootstrap servers are empty if they are invalid
     */
    static Map<String, String> read(
            SectionReader topology,
            ConfigKey<Map<String, String>> setting,
            StoreChoice store,
            String cluster,
            KafkaAccess access) {
        String plugin = store.plugin();
        Map<String, String> written = topology.get(setting).orElse(Map.of());

        Optional<StoreConfigKeys> keys =
                access.bootstrapServers().isEmpty() ? Optional.empty() : BuiltInStores.keys(plugin, access);
        if (keys.isEmpty()) {
            return written;
        }
        Map<String, String> config = new LinkedHashMap<>(written);
        config.replaceAll((key, value) -> withoutUnit(topology, setting, key, value));
        if (plugin.equals(BuiltInStores.FILE)) {
            Path fallback = topology.resolve(Path.of("data", cluster));
            String directory = written.getOrDefault(FileTopologyStore.DIRECTORY, fallback.toString());
            config.put(FileTopologyStore.DIRECTORY, resolve(topology, directory.strip()));
        }
        // ClusterConfig.defaultStoreProblem checks a directory that the user has not asked for.
        boolean checksFiles = topology.checksFiles() && !(store.isDefault() && plugin.equals(BuiltInStores.FILE));
        try {
            return PluginClasses.during(access.plugins(), config, () -> {
                new StoreConfig(topology, setting, plugin, keys.get()).check(config, checksFiles);
                return config;
            });
        } catch (KafkaException e) {
            topology.error(setting, String.valueOf(e.getMessage()));
            return config;
        }
    }

    /** Returns whether the user has chosen neither the {@code file} store nor its directory. */
    static boolean isDefaultFileStore(
            SectionReader topology, ConfigKey<Map<String, String>> setting, StoreChoice store) {
        boolean hasDirectory = topology.node(setting.name()).orElse(null) instanceof ConfigNode.Mapping mapping
                && mapping.entries().containsKey(FileTopologyStore.DIRECTORY);
        return store.isDefault() && store.plugin().equals(BuiltInStores.FILE) && !hasDirectory;
    }

    private static String withoutUnit(
            SectionReader topology, ConfigKey<Map<String, String>> setting, String key, String value) {
        try {
            return key.endsWith(".ms")
                    ? Quantities.millis(value)
                    : key.endsWith(".bytes") ? Quantities.bytes(value) : value;
        } catch (IllegalArgumentException e) {
            topology.error(topology.origin(setting), path(setting, key), String.valueOf(e.getMessage()));
            return value;
        }
    }

    private static String resolve(SectionReader topology, String directory) {
        try {
            return topology.resolve(Path.of(directory)).toString();
        } catch (InvalidPathException e) {
            // The store reports the error.
            return directory;
        }
    }

    private void check(Map<String, String> config, boolean checksFiles) {
        Map<String, ConfigNode.Entry> entries =
                topology.node(setting.name()).orElse(null) instanceof ConfigNode.Mapping mapping
                        ? mapping.entries()
                        : Map.of();
        boolean valid = true;
        for (Map.Entry<String, ConfigNode.Entry> entry : entries.entrySet()) {
            valid &= checkEntry(entry.getKey(), entry.getValue(), Optional.ofNullable(config.get(entry.getKey())));
        }
        if (!valid) {
            return;
        }
        Optional<String> findConflict = keys.findConflict(config);
        findConflict.ifPresent(problem -> topology.error(setting, problem));
        if (findConflict.isEmpty() && checksFiles) {
            keys.unusable(config).forEach((key, problem) -> {
                Origin origin = Optional.ofNullable(entries.get(key))
                        .map(entry -> entry.value().origin())
                        .orElse(topology.origin(setting));
                topology.error(origin, path(setting, key), problem);
            });
        }
    }

    private boolean checkEntry(String key, ConfigNode.Entry entry, Optional<String> value) {
        if (!keys.isKnown(key)) {
            List<String> names = keys.similarKeys(key);
            Optional<String> suggestion =
                    keys.isClientKey(key) ? Suggestion.closest(key, names, MAX_TYPOS) : Suggestion.closest(key, names);
            if (suggestion.isPresent() || !keys.isClientKey(key)) {
                topology.error(
                        entry.key(),
                        path(setting, key),
                        "is not a setting of the " + store + " store: " + Suggestion.text(suggestion, names));
                return false;
            }
        }
        Optional<String> problem = value.flatMap(text -> keys.problem(key, text));
        problem.ifPresent(text -> topology.error(entry.value().origin(), path(setting, key), text));
        return value.isPresent() && problem.isEmpty();
    }

    private static String path(ConfigKey<?> setting, String key) {
        return setting.name() + "." + key;
    }
}
