package dev.topoxy.app.config.connection;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClientConfig;

/**
 * The name of a setting in a {@code client.properties}, which may be that of Spring Boot or librdkafka.
 *
 * @param inKafka the name in Kafka's Java clients, or else the name as it is written
 */
record PropertyName(String inKafka, Spelling spelling) {

    /** If a file has a setting in several spellings, the one that is listed last applies, as in Spring Boot. */
    enum Spelling {
        LIBRDKAFKA,
        /** As in {@code spring.kafka.ssl.trust-store-location}, or any other form that Spring's relaxed binding takes. */
        SPRING,
        /** As in {@code spring.kafka.properties[ssl.truststore.location]}. */
        SPRING_PROPERTIES,
        KAFKA
    }

    private static final Map<String, String> OF_LIBRDKAFKA =
            Map.of("sasl.mechanisms", "sasl.mechanism", "ssl.ca.location", "ssl.truststore.location");

    private static final Pattern IN_SPRING_PROPERTIES =
            Pattern.compile("spring\\.kafka\\.properties(?:\\.?\\[(.+)]|\\.(.+))");

    private static final String SPRING = "springkafka";

    /** Web servers and schema registries have {@code ssl.*} settings too. Matches the {@link #letters} of a prefix. */
    private static final Pattern OF_KAFKA_CLIENT =
            Pattern.compile("|(?!.*registry).*(kafka|consumer|producer|admin|streams).*");

    /** A key with unusual characters is probably a fragment of a broken value, and may contain a secret. */
    private static final Pattern PRINTABLE = Pattern.compile("[\\w.%\\[\\]-]+");

    /** Matches the {@link #letters} of a key. A list has a number at the end, as in {@code bootstrap-servers[0]}. */
    private static final Pattern OF_BROKERS =
            Pattern.compile(".*(bootstrapservers?|metadatabrokerlist|(kafka|binder)brokers)\\d*");

    /** The first group is what comes before the first word about security. */
    private static final Pattern WITH_SECURITY_WORD =
            Pattern.compile("(?i)(|.*?[._\\[-])(ssl|tls|sasl|jaas)([._-].*)?");

    /** Settings of librdkafka and of the JVM. */
    private static final List<String> OTHER_SECURITY =
            List.of("enable.ssl.certificate.verification", "java.security.auth.login.config");

    /** Kafka's settings for security, the longest first. */
    private static final List<String> SECURITY = AdminClientConfig.configNames().stream()
            .filter(ClientProperties::isSecuritySetting)
            .sorted(Comparator.comparing(String::length).reversed())
            .toList();

    static PropertyName of(String written) {
        Matcher inProperties = IN_SPRING_PROPERTIES.matcher(written);
        if (inProperties.matches()) {
            String inner = inProperties.group(inProperties.group(1) == null ? 2 : 1);
            return new PropertyName(OF_LIBRDKAFKA.getOrDefault(inner, inner), Spelling.SPRING_PROPERTIES);
        }
        if (OF_LIBRDKAFKA.containsKey(written)) {
            return new PropertyName(OF_LIBRDKAFKA.get(written), Spelling.LIBRDKAFKA);
        }
        return ofSpring(letters(written))
                .map(name -> new PropertyName(name, Spelling.SPRING))
                .orElseGet(() -> new PropertyName(written, Spelling.KAFKA));
    }

    private static Optional<String> ofSpring(String letters) {
        if (!letters.startsWith(SPRING)) {
            return Optional.empty();
        }
        return Stream.concat(Stream.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG), SECURITY.stream())
                .filter(name -> letters.equals(SPRING + letters(name)))
                .findFirst();
    }

    /**
     * Returns Kafka's setting for security that a key stands for, which Topoxy does not read. Such a key is for another
     * framework or for one kind of client, as are {@code kafka.security.protocol} and {@code consumer.sasl.mechanism}.
     */
    static Optional<String> securitySettingFor(String key, String value) {
        String letters = letters(key);
        if (value.isEmpty() || !isSetting(key)) {
            return Optional.empty();
        }
        if (letters.equals(SPRING + "jaasenabled") && !value.equalsIgnoreCase("false")) {
            return Optional.of("sasl.jaas.config");
        }
        if (letters.startsWith(SPRING) && letters.endsWith("sslbundle")) {
            return Optional.of("ssl.truststore.location");
        }
        return SECURITY.stream().filter(name -> endsWith(letters, name)).findFirst();
    }

    /**
     * Returns whether a key is about the security of a Kafka client, even if Kafka has no such setting. An example is
     * Quarkus's {@code kafka.tls-configuration-name}.
     */
    static boolean isAboutSecurity(String key, String value) {
        if (value.isEmpty()
                || !isSetting(key)
                || (letters(key).endsWith("enabled") && value.equalsIgnoreCase("false"))) {
            return false;
        }
        Matcher word = WITH_SECURITY_WORD.matcher(key);
        return OTHER_SECURITY.contains(key)
                || (word.matches()
                        && OF_KAFKA_CLIENT.matcher(letters(word.group(1))).matches());
    }

    /** Returns whether the value of a key is addresses of brokers, for any framework and any kind of client. */
    static boolean namesBrokers(String key) {
        return isSetting(key) && OF_BROKERS.matcher(letters(key)).matches();
    }

    static boolean isOfStreams(String key) {
        return letters(key).contains("kafkastreams");
    }

    private static boolean isSetting(String key) {
        return PRINTABLE.matcher(key).matches() && !letters(key).startsWith("configproviders");
    }

    private static boolean endsWith(String letters, String name) {
        String suffix = letters(name);
        return letters.endsWith(suffix)
                && (!name.startsWith("ssl.")
                        || OF_KAFKA_CLIENT
                                .matcher(letters)
                                .region(0, letters.length() - suffix.length())
                                .matches());
    }

    /** Reduces a name to what all its forms share, such as {@code key-store}, {@code keyStore} and {@code KEY_STORE}. */
    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }
}
