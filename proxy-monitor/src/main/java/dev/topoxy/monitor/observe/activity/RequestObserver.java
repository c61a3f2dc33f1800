package dev.topoxy.monitor.observe.activity;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import dev.topoxy.monitor.observe.traffic.ResultFields;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Times the requests of one Kafka API on one client connection. This class tells the {@link ConnectionMeter} when a
 * request is sent, when its response starts, and whether the response has an error or a throttle time.
 */
class RequestObserver implements FieldObserver {
    private static final Field ACKS = Field.inRequest(ApiKeys.PRODUCE, "acks");

    /**
     * The allowed wait for a JoinGroup or SyncGroup response, which is never late because it depends on other members.
     */
    private static final long NEVER_DUE = DAYS.toNanos(365);

    /** The fields that are read in one API. */
    static final class Api {
        static final List<Api> ALL = Stream.of(RequestKind.values())
                .flatMap(kind -> kind.apis.stream().map(key -> new Api(key, kind)))
                .toList();

        private final RequestKind kind;
        private final Field throttle;
        private final @Nullable Field maxWait;
        private final Field[] errors;
        private final FieldSelection selection;

        private Api(ApiKeys key, RequestKind kind) {
            this.kind = kind;
            throttle = Field.inResponse(key, "throttle_time_ms");
            maxWait = kind == RequestKind.FETCH ? Field.inRequest(key, "max_wait_ms") : null;
            errors = ResultFields.errorsOf(key).toArray(Field[]::new);
            List<Field> fields = new ArrayList<>(List.of(throttle));
            Stream.ofNullable(key == ApiKeys.PRODUCE ? ACKS : maxWait).forEach(fields::add);
            for (Field error : errors) {
                fields.add(error);
                int dot = error.path().lastIndexOf('.');
                if (dot > 0) {
                    fields.add(Field.inResponse(key, error.path().substring(0, dot)));
                }
            }
            if (key == ApiKeys.FETCH) {
                fields.addAll(FetchOffsetObserver.FIELDS);
            }
            selection = FieldSelection.of(fields);
        }

        RequestObserver observer(MeasuredConnection connection) {
            return selection.api() == ApiKeys.FETCH
                    ? new FetchOffsetObserver(this, connection)
                    : new RequestObserver(this, connection);
        }
    }

    final MeasuredConnection connection;
    private final Api api;

    /** How the client will back off after the errors in the current response; null if there are none. */
    private @Nullable WaitCause backoff;

    RequestObserver(Api api, MeasuredConnection connection) {
        this.api = api;
        this.connection = connection;
    }

    @Override
    public final FieldSelection selection() {
        return api.selection;
    }

    @Override
    public final boolean isInterested() {
        return connection.measures(api.kind);
    }

    @Override
    public void requestEnded(Exchange exchange) {
        if (api.kind != RequestKind.PRODUCE || exchange.number(ACKS) != 0) {
            connection.meter().requested(api.kind, allowedNanos(exchange), connection.now());
        }
    }

    /** Returns how long the broker may hold back its response. */
    long allowedNanos(Exchange exchange) {
        if (api.maxWait != null) {
            return MILLISECONDS.toNanos(Math.max(0, exchange.number(api.maxWait)));
        }
        return api.kind.untilDue == WaitCause.JOIN ? NEVER_DUE : 0;
    }

    @Override
    public final void responseStarted(Exchange exchange) {
        backoff = null;
        connection.meter().responded(connection.now());
    }

    @Override
    public void elementEnded(Field array, Exchange exchange) {
        if (!array.isInRequest()) {
            findErrors(exchange);
        }
    }

    @Override
    public final void responseEnded(Exchange exchange) {
        findErrors(exchange);
        if (backoff != null) {
            connection.meter().failed(backoff, connection.now());
        }
        long throttle = exchange.number(api.throttle);
        if (throttle > 0) {
            connection.meter().throttled(MILLISECONDS.toNanos(throttle), connection.now());
        }
    }

    private void findErrors(Exchange exchange) {
        for (Field field : api.errors) {
            long code = exchange.number(field);
            if (code != 0 && backoff != WaitCause.RETRY) {
                backoff = isUpToBrokers(Errors.forCode((short) code)) ? WaitCause.RETRY : WaitCause.REJECTED;
            }
        }
    }

    private static boolean isUpToBrokers(Errors error) {
        return error.exception() instanceof RetriableException
                && error != Errors.UNKNOWN_TOPIC_OR_PARTITION
                && error != Errors.UNKNOWN_TOPIC_ID;
    }

    @Override
    public final void connectionClosed() {
        connection.close();
    }
}
