package dev.topoxy.core.tls;

import dev.topoxy.core.tls.BrokerContexts.Loaded;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Loads each version of the TLS settings and files for brokers. Every version after the first must pass a check.
 *
 * <p>The check uses a separate connection, and passes once one broker has responded on it. It is repeated every ten
 * seconds. A failure with a broker is logged as an error, and silence as a warning. A viewer, and a store on other
 * brokers, only check their bootstrap servers. Relayed connections, the store and the queries switch together if they
 * have the same settings. Open connections stay open.
 */
final class BrokerTlsLoader implements Reloadable.Loader<BrokerContexts> {

    private final BrokerTlsSource source;
    private final BrokerTls.ChangeCheck check;
    private @Nullable BrokerContexts inUse;

    BrokerTlsLoader(BrokerTlsSource source, BrokerTls.ChangeCheck check) {
        this.source = source;
        this.check = check;
    }

    @Override
    public BrokerContexts load() throws IOException {
        Loaded loaded = Loaded.read(source.read());
        if (inUse != null && inUse.loaded().hasSameContent(loaded)) {
            return inUse;
        }
        BrokerContexts next = BrokerContexts.of(inUse == null ? 0 : inUse.version() + 1, loaded);
        if (inUse != null) {
            check.run(BrokerTls.of(next));
        }
        inUse = next;
        return next;
    }

    @Override
    public List<Path> moreFiles(BrokerContexts contexts) {
        return Stream.concat(source.files().stream(), contexts.loaded().settings().tls().files().stream())
                .toList();
    }
}
