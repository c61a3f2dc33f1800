package dev.topoxy.filters.telemetry;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.wire.ApiVersionRange;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Passes heartbeats of one group protocol to {@link VerifiedClients} without changing them. After the broker has
 * accepted one, the connection's heartbeats are not decoded for an interval.
 */
final class HeartbeatSampler implements Filter<ApiMessage, ApiMessage> {

    /** Only heartbeats with changes are larger. They must not fail for lack of memory. */
    private static final int MAX_BYTES = 2048;

    private final ApiKeys api;
    private final ClientConnection connection;
    private final VerifiedClients clients;
    private final Duration interval;
    private final LongSupplier nanoTime;
    private long dueNanos;

    HeartbeatSampler(
            ApiKeys api,
            ClientConnection connection,
            VerifiedClients clients,
            Duration interval,
            LongSupplier nanoTime) {
        this.api = api;
        this.connection = connection;
        this.clients = clients;
        this.interval = interval;
        this.nanoTime = nanoTime;
        this.dueNanos = nanoTime.getAsLong();
    }

    @Override
    public ApiKeys apiKey() {
        return api;
    }

    @Override
    public Optional<ApiVersionRange> offer(BrokerApis broker) {
        return broker.range(api);
    }

    @Override
    public boolean intercepts(short version, int frameBytes) {
        return nanoTime.getAsLong() - dueNanos >= 0
                && frameBytes <= MAX_BYTES
                && ApiVersionRange.supported(api).contains(version)
                && TelemetryFilter.reportsToProxy(connection);
    }

    @Override
    public CompletableFuture<ApiMessage> handle(ApiMessage request, Call call) {
        return call.<ApiMessage>sendToBroker(request, call.version()).thenApply(response -> {
            if (clients.tryVerify(request, response, call.context())) {
                dueNanos = nanoTime.getAsLong() + interval.toNanos();
            }
            return response;
        });
    }
}
