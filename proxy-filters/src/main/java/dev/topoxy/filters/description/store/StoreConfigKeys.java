package dev.topoxy.filters.description.store;

import dev.topoxy.plugin.internal.StoreSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * The settings that a built-in description store accepts in {@code plugin.config}, to validate a configuration before
 * the description store is created.
 *
 * <p>The settings are defined with Kafka's {@link ConfigDef}, as those of plugins are, and some are passed on to Kafka
 * clients. The proxy's own configuration has a separate schema, because it needs sections and positions in files.
 */
public final class StoreConfigKeys {

    private final ConfigDef storeKeys;
    private final Map<String, List<ConfigDef>> clientKeys;
    private final Consumer<Map<String, String>> crossCheck;
    private final Function<Map<String, String>, Map<String, String>> fileCheck;

    private StoreConfigKeys(
            ConfigDef storeKeys,
            Map<String, List<ConfigDef>> clientKeys,
            Consumer<Map<String, String>> crossCheck,
            Function<Map<String, String>, Map<String, String>> fileCheck) {
        this.storeKeys = storeKeys;
        this.clientKeys = clientKeys;
        this.crossCheck = crossCheck;
        this.fileCheck = fileCheck;
    }

    /** Returns the keys of a store that accepts only the given ones. */
    public static StoreConfigKeys of(ConfigDef storeKeys) {
        return new StoreConfigKeys(storeKeys, Map.of(), config -> {}, config -> Map.of());
    }

    /**
     * Adds the settings of Kafka clients under a prefix. Unknown keys are accepted there, because client plugins may
     * use them.
     */
    public StoreConfigKeys with(String prefix, ConfigDef... clients) {
        Map<String, List<ConfigDef>> more = new TreeMap<>(clientKeys);
        more.put(prefix, List.of(clients));
        return new StoreConfigKeys(storeKeys, more, crossCheck, fileCheck);
    }

    /** Adds a check of the whole configuration, which throws {@link ConfigException} if it fails. */
    public StoreConfigKeys withCheck(Consumer<Map<String, String>> check) {
        return new StoreConfigKeys(storeKeys, clientKeys, check, fileCheck);
    }

    /** Adds a check that may read files, such as keystores. It returns the problems by key. */
    public StoreConfigKeys withFileCheck(Function<Map<String, String>, Map<String, String>> check) {
        return new StoreConfigKeys(storeKeys, clientKeys, crossCheck, check);
    }

    /** Returns the settings of the store itself. */
    public ConfigDef definition() {
        return new ConfigDef(storeKeys);
    }

    public boolean isKnown(String key) {
        return !definitions(key).isEmpty();
    }

    /** Returns whether the key is passed on to a client, which may know it. */
    public boolean isClientKey(String key) {
        return clientKeys(key).isPresent();
    }

    /** Returns the valid keys that a user may have meant by this one. */
    public List<String> similarKeys(String key) {
        return clientKeys(key)
                .map(passed -> passed.getValue().stream()
                        .flatMap(client -> client.names().stream())
                        .map(passed.getKey()::concat)
                        .distinct()
                        .toList())
                .orElseGet(() -> Stream.concat(storeKeys.configKeys().keySet().stream(), clientKeys.keySet().stream())
                        .toList());
    }

    /** Returns the problem with the value of a known key, if there is one. */
    public Optional<String> problem(String key, String value) {
        return definitions(key).stream()
                .flatMap(definition -> problem(definition, value).stream())
                .findFirst();
    }

    private static Optional<String> problem(ConfigDef.ConfigKey key, String value) {
        try {
            Object parsed = ConfigDef.parseType(key.name, value, key.type);
            if (key.validator != null) {
                key.validator.ensureValid(key.name, parsed);
            }
            return Optional.empty();
        } catch (ConfigException e) {
            String message = String.valueOf(e.getMessage());
            String lead = "for configuration " + key.name;
            int reason = message.indexOf(lead);
            return Optional.of(
                    reason < 0 ? message : "'" + value + "' is not valid" + message.substring(reason + lead.length()));
        }
    }

    /** Returns the problem with the configuration as a whole, if there is one. Each value must be valid. */
    public Optional<String> findConflict(Map<String, String> config) {
        try {
            StoreSettings unused = StoreSettings.of(config);
            crossCheck.accept(config);
            return Optional.empty();
        } catch (ConfigException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the settings that cannot be used, with the problem by key. The configuration must have no conflicts.
     * Reads files, but does not connect to anything.
     */
    public Map<String, String> unusable(Map<String, String> config) {
        return fileCheck.apply(config);
    }

    private List<ConfigDef.ConfigKey> definitions(String key) {
        List<ConfigDef.ConfigKey> found = new ArrayList<>();
        Optional.ofNullable(storeKeys.configKeys().get(key)).ifPresent(found::add);
        clientKeys(key).ifPresent(passed -> {
            String name = key.substring(passed.getKey().length());
            passed.getValue()
                    .forEach(client ->
                            Optional.ofNullable(client.configKeys().get(name)).ifPresent(found::add));
        });
        return found;
    }

    private Optional<Map.Entry<String, List<ConfigDef>>> clientKeys(String key) {
        return clientKeys.entrySet().stream()
                .filter(passed -> key.startsWith(passed.getKey()))
                .findFirst();
    }
}
