package dev.topoxy.app.config;

import dev.topoxy.filters.support.ClientLogin;
import dev.topoxy.filters.support.KafkaAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Rereads the SASL login from the file {@code command.config} whenever Topoxy creates one of its own Kafka clients, so
 * that a changed password needs no restart.
 */
record LoginFile(Path file, KafkaAccess.Plugins plugins) implements Supplier<Optional<ClientLogin>> {

    /**
     * Returns a login that is reread from this file on each use. If the file alone does not yield the given login,
     * because other settings have contributed to it, returns that login unchanged.
     */
    ClientLogin renewing(ClientLogin login) {
        return get().equals(Optional.of(login)) ? new ClientLogin.Renewable(login, this) : login;
    }

    @Override
    public Optional<ClientLogin> get() {
        // A pipe can only be read once.
        if (!Files.isRegularFile(file)) {
            return Optional.empty();
        }
        Origin origin = Origin.of(file.toString());
        var setting = new ConfigNode.Entry(origin, new ConfigNode.Scalar(origin, file.toString()));
        SectionReader upstream = SectionReader.of(new ConfigNode.Empty(origin), Path.of(""), false, new ConfigErrors())
                .readAs(
                        UpstreamSection.SECTION,
                        new ConfigNode.Mapping(origin, Map.of(UpstreamSection.COMMAND_CONFIG.name(), setting)));
        return new SaslProperties(new ClientProperties(upstream)).read(plugins);
    }
}
