package dev.topoxy.core.sasl;

import java.io.File;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.JaasUtils;

/**
 * The JVM's static JAAS configuration, usually from {@code -Djava.security.auth.login.config}. A Kafka client without
 * {@code sasl.jaas.config} uses its section {@code KafkaClient}.
 *
 * <p>A file with several login modules in that section is not read again.
 */
public final class JaasFile {

    private JaasFile() {}

    /** Returns the class names in the section {@code KafkaClient}. The list is empty if Kafka cannot use the section. */
    public static List<String> loginModules() {
        try {
            return JaasContext.loadClientContext(Map.of()).configurationEntries().stream()
                    .map(AppConfigurationEntry::getLoginModuleName)
                    .toList();
        } catch (IllegalArgumentException | SecurityException e) {
            return List.of();
        }
    }

    /** Returns the file, if the system property names one by its path. */
    static Optional<Path> path() {
        return Optional.ofNullable(System.getProperty(JaasUtils.JAVA_LOGIN_CONFIG_PARAM))
                .map(name -> new File(name.replaceFirst("^=?(file:)?", "")))
                .filter(File::isFile)
                .map(File::toPath);
    }

    /**
     * Reads the file, and returns its section {@code KafkaClient} as a value of {@code sasl.jaas.config}. Unlike a
     * refresh of the JVM's configuration, this leaves the credentials in use as they are.
     *
     * @return empty if the file is invalid, or if the section has more modules than the one that the setting allows
     */
    static Optional<String> readEntry() {
        if (System.getProperty(JaasUtils.JAVA_LOGIN_CONFIG_PARAM) == null) {
            return Optional.empty();
        }
        try {
            AppConfigurationEntry[] section =
                    Configuration.getInstance("JavaLoginConfig", null).getAppConfigurationEntry("KafkaClient");
            return section == null || section.length != 1 ? Optional.empty() : Optional.of(format(section[0]));
        } catch (NoSuchAlgorithmException | SecurityException invalidFile) {
            return Optional.empty();
        }
    }

    private static String format(AppConfigurationEntry entry) {
        var text = new StringJoiner(" ", entry.getLoginModuleName() + " required ", ";");
        new TreeMap<>(entry.getOptions())
                .forEach((key, value) -> text.add(key + "=" + SaslSettings.quoted(String.valueOf(value))));
        return text.toString();
    }
}
