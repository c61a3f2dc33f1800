package dev.topoxy.app.config.connection;

import dev.topoxy.app.config.schema.ConfigKey;
import dev.topoxy.app.config.schema.SectionReader;
import dev.topoxy.app.config.schema.Suggestion;
import dev.topoxy.app.config.schema.ValueType;
import dev.topoxy.app.config.schema.ValueTypes;
import dev.topoxy.app.config.syntax.ConfigNode;
import dev.topoxy.app.config.syntax.ConfigNode.Scalar;
import dev.topoxy.app.config.syntax.Origin;
import dev.topoxy.app.config.syntax.PropertiesFile;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.sasl.ClientPlugins;
import dev.topoxy.core.sasl.Keytabs;
import dev.topoxy.core.sasl.LoginSettings;
import dev.topoxy.core.tls.BrokerTlsSettings;
import dev.topoxy.core.tls.SslSettingsParser;
import dev.topoxy.core.tls.TlsSettings;
import dev.topoxy.filters.client.ConfigVariables;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Reads the connection settings of a Kafka client ({@code bootstrap.servers}, {@code security.protocol}, {@code ssl.*}
 * and {@code sasl.*}) from the file {@code command.config} and from the section {@code upstream}. Vendors often put
 * settings for producers, consumers and schema registries into the same file. Topoxy itself ignores such settings,
 * and their values never appear in messages. But a setting for the brokers or the security of Kafka's clients is
 * applied, or else named in an error or a warning.
 */
final class ClientProperties {

    static final String PROTOCOL = "security.protocol";

    static final Predicate<String> OF_TLS = key -> key.startsWith("ssl.");
    static final Predicate<String> OF_LOGIN = OF_TLS.negate();

    private static final String SERVERS = "bootstrap.servers";
    private static final String HOSTNAME_CHECK = "ssl.endpoint.identification.algorithm";
    private static final String SECURITY_PROVIDERS = "security.providers";

    /** Begins the settings that make a part of a file apply only to some of Spring's profiles. */
    private static final String SPRING_PROFILE = "spring.config.activate.";

    /** A file that has only these {@code ssl.*} settings gets its keys and CAs from the other settings of upstream. */
    private static final Set<String> WITHOUT_FILES = Set.of(
            "ssl.keystore.type",
            "ssl.truststore.type",
            "ssl.protocol",
            "ssl.provider",
            "ssl.engine.factory.class",
            "ssl.keymanager.algorithm",
            "ssl.trustmanager.algorithm");

    /**
     * Tuning settings that vendors recommend. They are ignored with a warning, because they would suit the
     * {@code kafka} description store, but not all of Topoxy's Kafka clients.
     */
    private static final List<String> TUNING =
            List.of("request.timeout.ms", "max.request.size", "connections.max.idle.ms");

    /** The start of a character in UTF-8 that has been read as ISO 8859-1. */
    private static final Pattern MISREAD_UTF_8 = Pattern.compile("[\\xC2-\\xF4][\\x80-\\xBF]");

    /** A placeholder as shells, Spring and Kafka's config providers write it. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[A-Za-z_][\\w.-]*(:[^}]*)?}");

    private final SectionReader upstream;
    private final ConfigKey<Path> fileKey;
    private final Map<String, Scalar> values = new LinkedHashMap<>();
    private final Map<String, Scalar> wholeFile = new LinkedHashMap<>();

    /** The keys whose value in the file has a placeholder that no config provider has replaced. */
    private final Set<String> unresolved = new HashSet<>();

    /** The settings that are written in the section, and replace those of the file. */
    private final Map<String, String> ofSection = new HashMap<>();

    /** Whether {@code bootstrap.servers} is set under one of Spring's names. */
    private boolean hasServersOfSpring;

    /**
     * Reads the file and the section. The config providers that the file declares may be among the plugins.
     *
     * @param isRelevant selects the settings that the caller uses. If the file is read again, the section lacks the others
     */
    ClientProperties(SectionReader upstream, ClientPlugins plugins, Predicate<String> isRelevant) {
        this.upstream = upstream;
        fileKey = UpstreamSection.COMMAND_CONFIG;
        upstream.file(fileKey).ifPresent(file -> addFile(file, plugins));
        if (upstream.get(UpstreamSection.CLIENT_PROPERTIES).isPresent()
                && upstream.node(UpstreamSection.CLIENT_PROPERTIES.name()).orElse(null)
                        instanceof ConfigNode.Mapping mapping) {
            addSection(mapping);
        }
        checkSecuritySettings(isRelevant);
        for (String key : TUNING) {
            if (has(key)) {
                warn(
                        key,
                        "is ignored here: remove it, and for the kafka store set client." + key + " in plugin.config");
            }
        }
    }

    /** Reads only the file that a setting names. */
    ClientProperties(SectionReader upstream, ConfigKey<Path> fileKey, ClientPlugins plugins) {
        this.upstream = upstream;
        this.fileKey = fileKey;
        upstream.file(fileKey).ifPresent(file -> addFile(file, plugins));
        checkSecuritySettings(key -> true);
    }

    /** Reads only the given keys of a section. The keys must have the names that Kafka's clients use. */
    ClientProperties(SectionReader section, List<ConfigKey<?>> keys) {
        this.upstream = section;
        fileKey = UpstreamSection.COMMAND_CONFIG;
        for (ConfigKey<?> key : keys) {
            if (section.node(key.name()).orElse(null) instanceof Scalar scalar) {
                values.put(key.name(), scalar);
            }
        }
    }

    /**
     * Returns whether a key is one of Kafka's security settings. A key such as {@code sasl.sasl.mechanism} is not: it
     * is a dotted path into the section {@code upstream.sasl}.
     */
    static boolean isSecuritySetting(String key) {
        return key.equals(PROTOCOL)
                || key.startsWith("ssl.")
                || (key.startsWith("sasl.") && !key.startsWith("sasl.sasl."));
    }

    private void addSection(ConfigNode.Mapping section) {
        List<Map.Entry<String, Scalar>> written = new ArrayList<>();
        section.entries().forEach((key, entry) -> {
            if (entry.value() instanceof Scalar scalar) {
                written.add(
                        Map.entry(key, new Scalar(scalar.origin(), scalar.text().strip())));
            }
        });
        withKafkasNames(written).forEach((key, value) -> {
            values.put(key, value);
            ofSection.put(key, value.text());
            unresolved.remove(key);
        });
    }

    private void addFile(Path file, ClientPlugins plugins) {
        Map<String, Scalar> all;
        try {
            all = withKafkasNames(PropertiesFile.read(file));
            resolveVariables(all, plugins);
        } catch (IOException e) {
            upstream.error(fileKey, String.valueOf(e.getMessage()));
            return;
        }
        wholeFile.putAll(all);
        all.keySet().removeIf(key -> !isUsed(key) && !TUNING.contains(key));
        if (all.keySet().stream().noneMatch(ClientProperties::isUsed)) {
            all.clear();
            upstream.error(
                    fileKey,
                    "'" + file + "' has neither bootstrap.servers nor security.protocol: specify a client.properties"
                            + " as Kafka's tools read it");
        }
        all.forEach((key, value) -> {
            if (MISREAD_UTF_8.matcher(value.text()).find()) {
                upstream.warn(
                        value.origin(),
                        key,
                        "seems to be UTF-8, but is read as ISO 8859-1, as by Kafka's tools: write characters other than"
                                + " ASCII as \\uXXXX, or save the file with a byte order mark");
            }
            // A password may really begin and end with a quote.
            Scalar plain = key.endsWith("password") || key.endsWith("secret") ? value : unquoted(value);
            values.put(key, key.endsWith(".location") ? located(plain, file) : plain);
        });
        values.computeIfPresent(SaslConfigs.SASL_JAAS_CONFIG, (key, entry) -> withLocatedKeytab(entry, file));
    }

    private Map<String, Scalar> withKafkasNames(List<Map.Entry<String, Scalar>> written) {
        Map<String, Scalar> all = new LinkedHashMap<>();
        boolean hasProfiles = written.stream().anyMatch(entry -> entry.getKey().startsWith(SPRING_PROFILE));
        written.stream()
                .map(entry -> Map.entry(PropertyName.of(entry.getKey()), entry.getValue()))
                .sorted(Comparator.comparing(entry -> entry.getKey().spelling()))
                .forEach(entry -> {
                    String key = entry.getKey().inKafka();
                    Scalar value =
                            entry.getKey().spelling() == PropertyName.Spelling.SPRING && key.endsWith(".location")
                                    ? withoutFileScheme(entry.getValue())
                                    : entry.getValue();
                    Scalar replaced = all.put(key, value);
                    if (replaced != null && isUsed(key) && !replaced.text().equals(value.text())) {
                        reportReplaced(key, value, replaced, hasProfiles);
                    }
                    if (key.equals(SERVERS)) {
                        hasServersOfSpring = entry.getKey().spelling() != PropertyName.Spelling.KAFKA;
                    }
                });
        return all;
    }

    private void reportReplaced(String key, Scalar value, Scalar replaced, boolean hasProfiles) {
        if (hasProfiles) {
            upstream.error(
                    value.origin(),
                    key,
                    "differs from the value at " + replaced.origin() + ", and Topoxy does not know which of Spring's"
                            + " profiles is active: specify a file with the settings of one profile");
        } else {
            upstream.warn(value.origin(), key, "replaces the value at " + replaced.origin() + ": remove one");
        }
    }

    private static Scalar withoutFileScheme(Scalar location) {
        return new Scalar(location.origin(), location.text().replaceFirst("^file:(//)?", ""));
    }

    /**
     * Refuses the settings for security that have a placeholder. Also refuses those that are not read, unless the setting
     * that is read instead has a value too.
     */
    private void checkSecuritySettings(Predicate<String> isRelevant) {
        Map<String, Scalar> all = new LinkedHashMap<>(wholeFile);
        all.putAll(values);
        all.forEach((key, value) -> {
            if (key.equals(SECURITY_PROVIDERS) && !value.text().isEmpty()) {
                upstream.error(value.origin(), key, "is not supported: remove it");
            } else if (!isUsed(key)) {
                Optional<String> readInstead = PropertyName.securitySettingFor(key, value.text());
                readInstead.filter(isRelevant).ifPresent(read -> reportUnread(key, value, read));
                if (readInstead.isEmpty() && PropertyName.isAboutSecurity(key, value.text())) {
                    upstream.warn(
                            value.origin(),
                            key,
                            "is not read by Topoxy: if the brokers need it, use Kafka's ssl.* or sasl.* settings");
                }
            } else if (isSecuritySetting(key) && isRelevant.test(key) && !isIgnoredByClients(key)) {
                refusePlaceholder(key);
            }
        });
    }

    /** Returns whether the protocol or the SASL mechanism that is set has no use for a setting. */
    private boolean isIgnoredByClients(String key) {
        return (key.startsWith("ssl.") && isSetWithout(PROTOCOL, "SSL"))
                || (key.startsWith("sasl.") && isSetWithout(PROTOCOL, "SASL"))
                || (key.startsWith("sasl.oauthbearer.") && isSetWithout(SaslConfigs.SASL_MECHANISM, "OAUTHBEARER"));
    }

    private boolean isSetWithout(String key, String part) {
        return any(key).filter(value -> !value.toUpperCase(Locale.ROOT).contains(part))
                .isPresent();
    }

    private void refusePlaceholder(String key) {
        if (unresolved.contains(key)) {
            error(
                    key,
                    "has a placeholder ${...} that nothing replaces: write the value itself, or use ${env:NAME} with"
                            + " config.providers=env and config.providers.env.class="
                            + EnvVarConfigProvider.class.getName()
                            + ", and set that variable. Pass a value that really contains ${...} in the same way");
        }
    }

    private void reportUnread(String key, Scalar value, String readInstead) {
        Scalar applied = values.get(readInstead);
        if (applied == null || applied.text().isEmpty()) {
            upstream.error(value.origin(), key, "is not read by Topoxy: set " + readInstead + ", or remove it");
        } else if (!wholeFile.getOrDefault(readInstead, applied).text().equals(value.text())) {
            upstream.warn(value.origin(), key, "is not used: Topoxy uses " + readInstead + " at " + applied.origin());
        }
    }

    /** Resolves the keytab of a JAAS entry like a keystore. Keeps a name that is no existing file, such as a URL. */
    private static Scalar withLocatedKeytab(Scalar entry, Path properties) {
        String text = Keytabs.replacePath(entry.text(), written -> {
            String path =
                    located(new Scalar(entry.origin(), written), properties).text();
            return new File(path).exists() ? path.replace(File.separatorChar, '/') : written;
        });
        return new Scalar(entry.origin(), text);
    }

    private static Scalar unquoted(Scalar value) {
        return new Scalar(value.origin(), value.text().replaceFirst("^\"(.*)\"$", "$1"));
    }

    private static boolean isUsed(String key) {
        // A key with unusual characters is probably a fragment of a broken value, and may contain a secret.
        return (key.equals(SERVERS) || isSecuritySetting(key)) && key.matches("[\\w.]+");
    }

    /** Replaces variables such as <code>${env:PASSWORD}</code>, if the file declares their providers. */
    private void resolveVariables(Map<String, Scalar> all, ClientPlugins plugins) throws IOException {
        Map<String, String> texts = new HashMap<>();
        all.forEach((key, value) -> texts.put(key, value.text()));
        Map<String, ?> resolved = all.containsKey(AbstractConfig.CONFIG_PROVIDERS_CONFIG)
                ? ConfigVariables.resolve(texts, plugins)
                : texts;
        texts.forEach((key, text) -> {
            if (PLACEHOLDER
                    .matcher(text)
                    .results()
                    .map(MatchResult::group)
                    .anyMatch(String.valueOf(resolved.get(key))::contains)) {
                unresolved.add(key);
            }
        });
        all.replaceAll((key, value) -> new Scalar(value.origin(), String.valueOf(resolved.get(key))));
    }

    /**
     * Resolves a file name against the working directory, as Kafka's tools do. If no such file exists, resolves it
     * against the directory of the properties file.
     */
    private static Scalar located(Scalar value, Path properties) {
        if (value.text().isEmpty()) {
            return value;
        }
        try {
            Path named = Path.of(value.text());
            Path found = Files.exists(named) ? named : properties.resolveSibling(named);
            return new Scalar(value.origin(), found.toAbsolutePath().toString());
        } catch (InvalidPathException e) {
            // The invalid path is reported when the setting is read.
            return value;
        }
    }

    /** Returns whether the file is named but has yielded no settings. The error has then been reported. */
    boolean isUnreadable() {
        return values.isEmpty() && upstream.has(fileKey);
    }

    boolean hasServers() {
        return values.containsKey(SERVERS);
    }

    Optional<BootstrapServers> servers() {
        refusePlaceholder(SERVERS);
        return get(SERVERS, BootstrapServers.TYPE);
    }

    /**
     * Reports the settings of the file that name other brokers than those in use.
     *
     * @param inUse empty if the brokers are missing or invalid
     * @param setAt where the cluster's own setting names them, if it does
     */
    void checkUnreadServers(List<HostPort> inUse, Optional<Origin> setAt) {
        var unread = new UnreadServers(upstream, wholeFile);
        if (setAt.isEmpty() && !hasServers()) {
            unread.refuseAll();
        } else if (!inUse.isEmpty()) {
            unread.compareWith(
                    inUse,
                    "the brokers at " + setAt.orElseGet(() -> origin(SERVERS)),
                    setAt.isEmpty() && hasServersOfSpring);
        }
    }

    Optional<SecurityProtocol> protocol() {
        return get(PROTOCOL, ValueTypes.oneOf(List.of(SecurityProtocol.values()), protocol -> protocol.name));
    }

    boolean asksForTls() {
        return protocol().filter(UpstreamSection::usesTls).isPresent()
                || any(SERVERS)
                        .filter(text -> text.toUpperCase(Locale.ROOT).contains("SSL://"))
                        .isPresent();
    }

    /** Returns the value, or empty if it is missing or invalid. */
    <T> Optional<T> get(String key, ValueType<T> type) {
        return Optional.ofNullable(values.get(key)).flatMap(value -> upstream.read(type, key, value));
    }

    /** Returns the value of any key, also of one that is no connection setting. */
    Optional<String> any(String key) {
        return Optional.ofNullable(values.getOrDefault(key, wholeFile.get(key))).map(Scalar::text);
    }

    /** Returns the values that are not empty, for the keys with a prefix. */
    Map<String, String> withPrefix(String prefix) {
        Map<String, String> found = new LinkedHashMap<>();
        values.forEach((key, value) -> {
            if (key.startsWith(prefix) && !value.text().isEmpty()) {
                found.put(key, value.text());
            }
        });
        return found;
    }

    /** Returns the settings that Kafka's clients do not define, and only pass on to classes such as login handlers. */
    Map<String, String> custom() {
        Map<String, String> custom = new HashMap<>();
        List.of(wholeFile, values).forEach(source -> source.forEach((key, value) -> custom.put(key, value.text())));
        List.of(AdminClientConfig.configNames(), ProducerConfig.configNames(), ConsumerConfig.configNames())
                .forEach(custom.keySet()::removeAll);
        // Kafka logs unknown keys, and one that is not a dotted name may be a fragment of a secret.
        custom.keySet()
                .removeIf(key -> isSecuritySetting(key)
                        || key.startsWith(AbstractConfig.CONFIG_PROVIDERS_CONFIG)
                        || !key.matches("[\\w-]+\\.[\\w.-]+"));
        return custom;
    }

    /**
     * Returns the {@code ssl.*} settings, which follow the changes of the file.
     *
     * @param inherited applies if there are none that matter, with the version of TLS that {@code ssl.protocol} allows
     */
    BrokerTlsSettings tls(Optional<BrokerTlsSettings> inherited, ClientPlugins plugins) {
        BrokerTlsSettings own = readTls();
        if (inherited.isEmpty() || values.keySet().stream().anyMatch(this::isOwnTls)) {
            return file(OF_TLS, plugins).map(own::withOrigin).orElse(own);
        }
        List<String> versions = inherited.get().tls().protocols().stream()
                .filter(own.tls().protocols()::contains)
                .toList();
        if (versions.isEmpty()) {
            error("ssl.protocol", "turns off the version of TLS that the other settings of upstream enable: remove it");
        }
        return own.tls().protocols().equals(TlsSettings.DEFAULT_PROTOCOLS)
                ? inherited.get()
                : inherited.get().withProtocols(versions);
    }

    private boolean isOwnTls(String key) {
        return key.startsWith("ssl.")
                && !WITHOUT_FILES.contains(key)
                && !SslSettingsParser.OF_LISTENERS.contains(key)
                && (key.equals(HOSTNAME_CHECK) || !any(key).orElseThrow().isEmpty());
    }

    /** Parses the {@code ssl.*} settings, and reports those that cannot be applied. */
    BrokerTlsSettings readTls() {
        Map<String, Object> ssl = new LinkedHashMap<>();
        Map<String, ConfigNode.Entry> toCheck = new LinkedHashMap<>();
        values.forEach((key, value) -> {
            if (SslSettingsParser.OF_LISTENERS.contains(key)) {
                warn(key, "is ignored, because it is a setting of brokers: remove it");
            } else if (TlsSection.isAboutFiles(key) && !value.text().isEmpty()) {
                toCheck.put(key, new ConfigNode.Entry(value.origin(), value));
            } else if (key.startsWith("ssl.")) {
                ssl.put(key, value.text());
            }
        });
        Origin first = origin(toCheck.keySet().stream().findFirst().orElse(PROTOCOL));
        SectionReader files = upstream.readAs(TlsSection.BROKERS, new ConfigNode.Mapping(first, toCheck));
        ssl.putAll(TlsSection.values(files));
        var parsed = new SslSettingsParser(ssl);
        parsed.refusals().forEach(this::error);
        for (String key : parsed.unknownKeys()) {
            Optional<String> meant = Suggestion.closest(key, TlsSection.BROKERS.names());
            error(
                    key,
                    "is not supported: "
                            + meant.map(name -> "did you mean " + name + "?").orElse("remove it"));
        }
        return toCheck.isEmpty() ? parsed.forBrokers() : TlsSection.withCheckedFiles(files, parsed.forBrokers());
    }

    /** Lets SASL settings follow the changes of the file, as {@link LoginInFile} describes. */
    LoginSettings followingFile(LoginSettings login, List<HostPort> servers, boolean hasTls, ClientPlugins plugins) {
        return file(OF_LOGIN, plugins)
                .<LoginSettings>map(file -> new LoginSettings.Renewable(login, new LoginInFile(file, servers, hasTls)))
                .orElse(login);
    }

    /** Returns the file with some settings of the section. Empty for a pipe, which can only be read once. */
    private Optional<ClientPropertiesFile> file(Predicate<String> isRelevant, ClientPlugins plugins) {
        Map<String, String> overrides = new HashMap<>(ofSection);
        overrides.keySet().removeIf(isRelevant.negate());
        return upstream.get(fileKey)
                .map(upstream::resolve)
                .filter(Files::isRegularFile)
                .map(file ->
                        new ClientPropertiesFile(file, Map.copyOf(overrides), upstream.resolve(Path.of("")), plugins));
    }

    boolean has(String key) {
        return values.containsKey(key);
    }

    /**
     * Reports an error at the position of a setting. If the setting is missing, uses the position of the first setting.
     */
    void error(String key, String message) {
        upstream.error(origin(key), key, message);
    }

    void warn(String key, String message) {
        upstream.warn(origin(key), key, message);
    }

    private Origin origin(String key) {
        return Optional.ofNullable(values.get(key))
                .or(() -> values.values().stream().findFirst())
                .map(Scalar::origin)
                .orElseGet(() -> upstream.origin(fileKey));
    }
}
