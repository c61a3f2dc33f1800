package dev.topoxy.core.server;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.broker.CheckResult.Failed;
import dev.topoxy.core.tls.BrokerTls;
import dev.topoxy.core.tls.UntestedFilesException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps a running proxy from switching to a truststore or client certificate until a broker has responded with it. All
 * pods mount the same Secret, so one mistake in it would otherwise stop them all, or keep them from recovering from an
 * outage.
 *
 * <p>One broker that responds is enough, and it need not be a bootstrap server. During a change of the CA, the first
 * broker that restarts can only be reached with the new files. Called by one thread at a time.
 */
final class ChangedTlsFilesCheck implements BrokerTls.ChangeCheck {

    private final List<HostPort> bootstrapServers;
    private final Supplier<List<AddressBook>> relays;
    private final Duration timeout;
    private Optional<Failed> lastFailure = Optional.empty();

    /** @param relays returns what the relay knows about the other brokers; nothing in a viewer */
    ChangedTlsFilesCheck(List<HostPort> bootstrapServers, Supplier<List<AddressBook>> relays, Duration timeout) {
        this.bootstrapServers = bootstrapServers;
        this.relays = relays;
        this.timeout = timeout;
    }

    @Override
    public void run(BrokerTls changed) throws IOException {
        lastFailure = new BrokerCheck("changed files", Optional.empty(), timeout)
                .any(brokersToTry(), changed)
                .failure();
        if (lastFailure.isPresent()) {
            Failed failure = lastFailure.get();
            String evidence = "At " + failure.broker() + ": " + failure.reason();
            throw failure.cause().isDefinite()
                    ? new IOException("they work with no broker, and apply as soon as they do. " + evidence)
                    : new UntestedFilesException("no broker responds, and they apply as soon as one does. " + evidence);
        }
    }

    /**
     * Returns the bootstrap servers and all known brokers. But while a broker rejects the files, all proxies repeat this
     * check. So they only ask that one again, and those that may need the files because the relay fails to connect.
     */
    private List<HostPort> brokersToTry() {
        Optional<HostPort> rejecting =
                lastFailure.filter(failure -> failure.cause().isDefinite()).map(Failed::broker);
        Stream<HostPort> known = relays.get().stream()
                .flatMap(addresses -> addresses.brokers().stream()
                        .filter(broker -> rejecting.isEmpty()
                                || rejecting.get().equals(broker)
                                || addresses.failures().hasFailed(broker)));
        return Stream.concat(bootstrapServers.stream(), known).distinct().toList();
    }
}
