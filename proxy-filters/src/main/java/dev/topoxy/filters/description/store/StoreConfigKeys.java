package dev.topoxy.filters.description.store;

import dev.topoxy.plugin.internal.StoreSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * The settings that a built-in description store accepts in {@code plugin.config}. Used to validate a configuration
 * before the description store is created.
 *
 * <p>Like the settings of plugins, these settings are defined with Kafka's {@link ConfigDef}. Some of them are passed
 * on to Kafka clients. The rest of the proxy's configuration does not use {@code ConfigDef}, because it needs nested
 * sections and the position of each setting in its file.
 */
public final class StoreConfigKeys {

    private final ConfigDef storeKeys;
    private final Map<String, List<Supplier<ConfigDef>>> clientKeys;
    private final Consumer<Map<String, String>> crossCheck;
    private final Function<Map<String, String>, Map<String, String>> fileCheck;

    private StoreConfigKeys(
            ConfigDef storeKeys,
            Map<String, List<Supplier<ConfigDef>>> clientKeys,
            Consumer<Map<String, String>> crossCheck,
            Function<Map<String, String>, Map<String, String>> fileCheck) {
        this.storeKeys = storeKeys;
        this.clientKeys = clientKeys;
        this.crossCheck = crossCheck;
        this.fileCheck = fileCheck;
    }

    /** Returns an instance that accepts only the given keys. */
    public static StoreConfigKeys of(ConfigDef storeKeys) {
        return new StoreConfigKeys(storeKeys, Map.of(), config -> {}, config -> Map.of());
    }

    /**
     * Adds the settings of Kafka clients under a prefix. Unknown keys with the prefix are accepted, because the plugins
     * of a Kafka client may use them.
     *
     * @param clients the definitions, which are only built if a key has the prefix
     */
    public StoreConfigKeys with(String prefix, List<Supplier<ConfigDef>> clients) {
        Map<String, List<Supplier<ConfigDef>>> more = new TreeMap<>(clientKeys);
        more.put(prefix, clients);
        return new StoreConfigKeys(storeKeys, more, crossCheck, fileCheck);
    }

    /** Adds a check of the whole configuration, which throws {@link ConfigException} if settings conflict. */
    public StoreConfigKeys withCheck(Consumer<Map<String, String>> check) {
        return new StoreConfigKeys(storeKeys, clientKeys, check, fileCheck);
    }

    /**
     * Adds a check that may read files, such as keystores. The check returns a map from each unusable key to its
     * problem.
     */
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

    /**
     * Returns whether the key has the prefix of a Kafka client. Such a key is passed on to the client even if it is not
     * known here.
     */
    public boolean isClientKey(String key) {
        return clientKeys(key).isPresent();
    }

    /** Returns the valid keys that a user may have meant when writing the given key. */
    public List<String> similarKeys(String key) {
        return clientKeys(key)
                .map(passed -> passed.getValue().stream()
                        .flatMap(client -> client.get().names().stream())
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

    /**
     * Returns the problem with the configuration as a whole, if there is one. Call this only after each single value
     * has been validated.
     */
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
     * Returns a map from each key that cannot be used to its problem. Call this only if {@code findConflict} has found
     * nothing. Reads files, but does not connect to anything.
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
                    .forEach(client -> Optional.ofNullable(
                                    client.get().configKeys().get(name))
                            .ifPresent(found::add));
        });
        return found;
    }

    private Optional<Map.Entry<String, List<Supplier<ConfigDef>>>> clientKeys(String key) {
        return clientKeys.entrySet().stream()
                .filter(passed -> key.startsWith(passed.getKey()))
                .findFirst();
    }
}
