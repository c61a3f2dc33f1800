package dev.topoxy.core.filter;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.core.wire.ApiVersionRange;
import dev.topoxy.core.wire.FieldReader;
import dev.topoxy.core.wire.MalformedFrameException;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Calls the observers of one connection, and keeps their failures from it. Runs on the connection's event loop. */
public final class Observers {
    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(Observers.class), Duration.ofMinutes(1));

    private final List<Observer> observers;
    private final HeapShare memory;
    private final Function<RequestHeaderData, AuthorizableRequestContext> contexts;

    /** The observed APIs, so that other requests pass without a call to an observer. */
    private final BitSet apiKeys = new BitSet();

    private int openTaps;

    /**
     * @param memory the share for copies of frames
     * @param contexts returns the context of a request on this connection
     */
    public Observers(
            List<Observer> observers,
            HeapShare memory,
            Function<RequestHeaderData, AuthorizableRequestContext> contexts) {
        this.observers = List.copyOf(observers);
        this.memory = memory;
        this.contexts = contexts;
        observers.forEach(observer -> apiKeys.set(observer.apiKey().id));
    }

    /**
     * Returns a tap for a relayed request that has just started, or null if no observer is interested. Its methods never
     * throw. The caller must release it, unless the response is complete.
     */
    public @Nullable Tap tap(short apiKey, short version) {
        if (apiKey < 0 || !apiKeys.get(apiKey)) {
            return null;
        }
        ApiKeys api = ApiKeys.forId(apiKey);
        List<Observer> interested = ApiVersionRange.supported(api).contains(version) ? interestedIn(api) : List.of();
        List<Tap> taps = new ArrayList<>();
        for (Observer observer : interested) {
            if (observer instanceof FieldObserver fields) {
                taps.add(new FieldTap(fields, version));
            }
        }
        if (taps.size() < interested.size()) {
            taps.add(new MessageTap(
                    api,
                    memory,
                    openTaps == 0 ? MessageTap.SMALL_BYTES : 0,
                    (header, request, response) -> deliver(interested, request, response, contexts.apply(header))));
        }
        return taps.isEmpty() ? null : new GuardedTaps(api, taps);
    }

    /** Shows the observers an exchange between the last filter and the broker. Never throws. */
    void exchanged(ApiKeys api, ApiMessage request, ApiMessage response, AuthorizableRequestContext client) {
        List<Observer> interested = interestedIn(api);
        if (!interested.isEmpty()) {
            deliver(interested, (ApiMessage) request.duplicate(), (ApiMessage) response.duplicate(), client);
        }
    }

    private List<Observer> interestedIn(ApiKeys api) {
        List<Observer> interested = new ArrayList<>();
        for (Observer observer : observers) {
            try {
                if (observer.apiKey() == api && observer.isInterested()) {
                    interested.add(observer);
                }
            } catch (RuntimeException e) {
                failed(api, e);
            }
        }
        return interested;
    }

    @SuppressWarnings("unchecked")
    private static void deliver(
            List<Observer> interested, ApiMessage request, ApiMessage response, AuthorizableRequestContext client) {
        for (Observer observer : interested) {
            try {
                if (observer instanceof MessageObserver<?, ?> messages) {
                    ((MessageObserver<ApiMessage, ApiMessage>) messages).observe(request, response, client);
                }
            } catch (RuntimeException e) {
                failed(observer.apiKey(), e);
            }
        }
    }

    private static void failed(ApiKeys api, RuntimeException failure) {
        // It is up to the broker to reject an invalid request.
        if (!(failure instanceof MalformedFrameException)) {
            log.warn(api.name(), "An observer of {} failed. The request was not affected.", api, failure);
        }
    }

    private static final class FieldTap implements Tap {
        private final FieldReader reader;
        private final boolean inRequest;

        FieldTap(FieldObserver observer, short version) {
            reader = observer.selection().reader(version, observer::observe);
            inRequest = observer.selection().isInRequest();
        }

        @Override
        public void request(ByteBuf bytes) {
            if (inRequest) {
                reader.read(bytes);
            }
        }

        @Override
        public void response(ByteBuf bytes, boolean last) {
            if (!inRequest) {
                reader.read(bytes);
            }
        }

        @Override
        public void release() {}
    }

    /** The taps of one exchange. One that fails is dropped, and the others continue. */
    private final class GuardedTaps implements Tap {
        private final ApiKeys api;
        private final List<Tap> taps;
        private boolean released;

        GuardedTaps(ApiKeys api, List<Tap> taps) {
            this.api = api;
            this.taps = taps;
            openTaps++;
        }

        @Override
        public void request(ByteBuf bytes) {
            forEach(tap -> tap.request(bytes));
        }

        @Override
        public void response(ByteBuf bytes, boolean last) {
            forEach(tap -> tap.response(bytes, last));
            if (last) {
                release();
            }
        }

        private void forEach(Consumer<Tap> step) {
            for (int i = taps.size() - 1; i >= 0; i--) {
                try {
                    step.accept(taps.get(i));
                } catch (RuntimeException e) {
                    taps.remove(i).release();
                    failed(api, e);
                }
            }
        }

        @Override
        public void release() {
            if (!released) {
                released = true;
                openTaps--;
                taps.forEach(Tap::release);
                taps.clear();
            }
        }
    }
}
