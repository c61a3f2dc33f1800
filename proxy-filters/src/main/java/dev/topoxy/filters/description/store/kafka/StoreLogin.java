package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.core.sasl.ClientPlugins;
import dev.topoxy.core.sasl.Credentials;
import dev.topoxy.core.sasl.LoginSettings;
import dev.topoxy.core.tls.Secret;
import dev.topoxy.filters.client.ConfigVariables;
import dev.topoxy.filters.client.KafkaAccess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.SaslConfigs;

/**
 * The {@code client.sasl.*} settings of a store, which are renewed like the credentials of the cluster.
 *
 * <p>A client with settings of its own, such as {@code producer.sasl.jaas.config}, rereads its config providers when a
 * broker rejects it, but can keep a rejected token or ticket.
 *
 * @param written the client settings, in which variables are not replaced yet
 */
record StoreLogin(Map<String, String> written, ClientPlugins plugins) implements LoginSettings.Renewable.Source {

    /** If the clients connect in different ways, each reads its own credentials when it is created. */
    private static final Pattern OF_ONE_CLIENT = Pattern.compile(
            "(admin|producer|consumer)\\.(bootstrap\\.servers|security\\.protocol|sasl\\..*|config\\.providers.*)");

    /**
     * Returns the access with the store's credentials, if it has any.
     *
     * @param store the settings in {@code plugin.config}
     * @param admin the settings of the store's admin client
     */
    static KafkaAccess addTo(KafkaAccess access, AbstractConfig store, Map<String, Object> admin) {
        String protocol = String.valueOf(admin.get(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG))
                .strip()
                .toUpperCase(Locale.ROOT);
        if (!protocol.startsWith("SASL_")
                || store.originals().keySet().stream().anyMatch(OF_ONE_CLIENT.asMatchPredicate())) {
            return access;
        }
        // A login handler may read any setting. The TLS files have an owner of their own.
        Map<String, String> written = new HashMap<>();
        store.originalsWithPrefix(TopicSettings.CLIENT).forEach((key, value) -> written.put(key, value.toString()));
        written.keySet().removeIf(key -> key.startsWith("ssl."));
        var source = new StoreLogin(Map.copyOf(written), access.plugins());
        return access.withLogin(new Credentials.Key(
                new LoginSettings.WithVariables(source.loginOf(written), source),
                String.valueOf(admin.get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG)),
                protocol.equals("SASL_SSL")));
    }

    @Override
    public LoginSettings readLogin() throws IOException {
        return loginOf(ConfigVariables.resolve(written, plugins));
    }

    private LoginSettings.Written loginOf(Map<String, ?> client) {
        Map<String, Secret> settings = new HashMap<>();
        client.forEach((key, value) -> settings.put(key, Secret.of(String.valueOf(value))));
        settings.keySet().removeIf(key -> key.startsWith(AbstractConfig.CONFIG_PROVIDERS_CONFIG));
        String mechanism = Objects.toString(client.get(SaslConfigs.SASL_MECHANISM), SaslConfigs.DEFAULT_SASL_MECHANISM);
        return new LoginSettings.Written(mechanism.strip(), settings, plugins);
    }

    @Override
    public List<Path> files() {
        return ConfigVariables.files(written.values());
    }

    @Override
    public String toString() {
        return "the client.sasl.* settings";
    }
}
