package dev.topoxy.filters.client;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.server.BrokerCheck;
import dev.topoxy.core.tls.BrokerTlsSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the brokers require SASL, before one of Topoxy's own clients connects without it. Such a client would
 * make a broker log two warnings for each attempt. This question costs one line at level INFO, and the first answer is
 * kept. Thread-safe.
 */
final class SaslRequirement {

    private static final Logger log = LoggerFactory.getLogger(SaslRequirement.class);

    private final List<HostPort> servers;
    private Optional<Boolean> answer = Optional.empty();

    SaslRequirement(List<HostPort> servers) {
        this.servers = servers;
    }

    /** Returns whether the brokers require SASL, or empty if no bootstrap server has responded so far. May block. */
    synchronized Optional<Boolean> find(Optional<BrokerTlsSettings> tls) {
        if (answer.isEmpty()) {
            var check = new BrokerCheck("own clients", tls, Duration.ofMillis(ClusterIdQuery.ASK_TIMEOUT_MS));
            answer = servers.stream()
                    .flatMap(server -> check.saslMechanisms(server).stream())
                    .findFirst()
                    .map(mechanisms -> !mechanisms.isEmpty());
            if (answer.orElse(false)) {
                log.info(
                        "The brokers at {} require SASL, and Topoxy has no credentials of its own. So it only learns"
                                + " about the cluster from its clients. To change that, set --command-config.",
                        servers);
            }
        }
        return answer;
    }
}
