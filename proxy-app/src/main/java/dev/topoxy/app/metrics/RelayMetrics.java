package dev.topoxy.app.metrics;

import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.event.PauseReason;
import dev.topoxy.core.event.RelayListener;
import dev.topoxy.core.event.Side;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Counts the connections and requests of one cluster. */
public final class RelayMetrics extends ClusterMeters implements RelayListener {
    private final LongAdder open = counter(Metric.CONNECTIONS);
    private final LongAdder opened = counter(Metric.CONNECTIONS_OPENED);
    private final Function<CloseReason.Kind, LongAdder> closed =
            byKey(List.of(CloseReason.Kind.values()), reason -> counter(Metric.CONNECTIONS_CLOSED, reason));
    private final Function<CloseReason.Kind, LongAdder> rejected =
            byKey(List.of(), reason -> counter(Metric.CONNECTIONS_REFUSED, reason));
    private final TimeHistogram connects = histogram(Metric.BROKER_CONNECT);
    private final LongAdder connectFailures = counter(Metric.BROKER_CONNECT_FAILURES);
    private final LongAdder decodingDelayed = counter(Metric.DECODE_DELAYED);
    private final LongAdder decodingRejected = counter(Metric.DECODE_REFUSED);
    private final Reading fromClients = newReading(Side.CLIENT);
    private final Reading fromBrokers = newReading(Side.BROKER);
    private final Function<String, Requests> requests =
            byKey(List.of(), api -> new Requests(counter(Metric.REQUESTS, api), histogram(Metric.REQUEST, api)));
    private final Function<ApiKeys, Calls> filters = byKey(
            List.of(), api -> new Calls(histogram(Metric.FILTER, api.name), counter(Metric.FILTER_FAILURES, api.name)));

    /**
     * Caches the meters by API key, so that a request needs no lookup by name. The array is not synchronized: a thread
     * that misses an update just repeats the lookup.
     */
    private final @Nullable Requests[] requestsByApiKey = new Requests[ApiKeys.values().length];

    private record Reading(
            LongAdder bytes, Function<PauseReason, LongAdder> paused, Function<PauseReason, LongAdder> pauses) {}

    private record Requests(LongAdder received, TimeHistogram responses) {}

    public RelayMetrics(String cluster) {
        super(cluster);
    }

    private Reading newReading(Side side) {
        List<PauseReason> reasons = List.of(PauseReason.values());
        return new Reading(
                counter(Metric.RECEIVED_BYTES, side),
                byKey(reasons, reason -> counter(Metric.READING_PAUSED, side, reason)),
                byKey(reasons, reason -> counter(Metric.READING_PAUSES, side, reason)));
    }

    private Reading reading(Side side) {
        return side == Side.CLIENT ? fromClients : fromBrokers;
    }

    private Requests requests(short apiKey) {
        if (apiKey < 0 || apiKey >= requestsByApiKey.length) {
            return lookUp(apiKey);
        }
        Requests known = requestsByApiKey[apiKey];
        if (known == null) {
            known = lookUp(apiKey);
            requestsByApiKey[apiKey] = known;
        }
        return known;
    }

    /**
     * Looks up the meters of an API. All unknown API keys share the label "other", because clients could otherwise
     * create a time series for every number.
     */
    private Requests lookUp(short apiKey) {
        return requests.apply(ApiKeys.hasId(apiKey) ? ApiKeys.forId(apiKey).name : "other");
    }

    @Override
    public void connectionOpened() {
        opened.increment();
        open.increment();
    }

    @Override
    public void connectionClosed(CloseReason.Kind reason) {
        closed.apply(reason).increment();
        open.decrement();
    }

    @Override
    public void connectionRejected(CloseReason.Kind reason) {
        rejected.apply(reason).increment();
    }

    @Override
    public void brokerConnected(long nanos) {
        connects.record(nanos);
    }

    @Override
    public void brokerConnectFailed() {
        connectFailures.increment();
    }

    @Override
    public void readingPaused(Side side, PauseReason reason) {
        reading(side).pauses.apply(reason).increment();
        reading(side).paused.apply(reason).increment();
    }

    @Override
    public void readingResumed(Side side, PauseReason reason) {
        reading(side).paused.apply(reason).decrement();
    }

    @Override
    public void received(Side side, long bytes) {
        reading(side).bytes.add(bytes);
    }

    @Override
    public void requestReceived(short apiKey) {
        requests(apiKey).received.increment();
    }

    @Override
    public void responseSent(short apiKey, long nanos) {
        requests(apiKey).responses.record(nanos);
    }

    @Override
    public void filterCompleted(ApiKeys api, long nanos, boolean failed) {
        filters.apply(api).add(nanos, failed);
    }

    @Override
    public void decodingDelayed() {
        decodingDelayed.increment();
    }

    @Override
    public void decodingRejected() {
        decodingRejected.increment();
    }
}
