package dev.topoxy.core.tap;

import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.filter.LoginObserver;
import dev.topoxy.core.filter.MessageObserver;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.filter.ObserverGuard;
import dev.topoxy.core.limit.HeapShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Holds the observers of one connection. Observers watch the traffic without changing it. This class passes each
 * request and response to the interested observers. The exceptions of observers are logged, and never affect the
 * connection.
 *
 * <p>Runs on the connection's event loop. An instance that belongs to a {@link Playback} gets copies of the traffic
 * instead, and runs on the thread that replays these copies.
 */
public final class Observers {
    /**
     * The number of concurrent requests that can be observed without reserving heap for them. Java clients send up to
     * five requests at a time.
     */
    private static final int FREE_TAPS = 6;

    /** The heap to reserve for each further concurrent request, including the field values that are kept from it. */
    private static final int BYTES_PER_TAP = 2048;

    private final HeapShare memory;
    private final Function<RequestHeaderData, AuthorizableRequestContext> contexts;

    private List<Observer> observers = List.of();

    /** The API key of each observer, so that requests of other APIs pass without a call to the observer. */
    private short[] apiKeys = {};

    /**
     * Each observer as a {@code FieldObserver}, or null if it is of another kind. This array avoids an
     * {@code instanceof} check per request, which is slow for interfaces.
     */
    private @Nullable FieldObserver[] fieldObservers = {};

    private final TapPool idleTaps;
    private int openTaps;
    private @Nullable Recorder recorder;

    /**
     * @param memory the bounded part of the heap that holds copies of frames
     * @param contexts returns the context of a request on this connection
     */
    public Observers(
            List<Observer> observers,
            HeapShare memory,
            Function<RequestHeaderData, AuthorizableRequestContext> contexts) {
        this(observers, memory, contexts, new TapPool(FREE_TAPS));
    }

    Observers(
            List<Observer> observers,
            HeapShare memory,
            Function<RequestHeaderData, AuthorizableRequestContext> contexts,
            TapPool idleTaps) {
        this.idleTaps = idleTaps;
        this.memory = memory;
        this.contexts = contexts;
        attach(observers);
    }

    /** Adds observers to the front of the list. The new observers see the requests that start after this call. */
    public void attach(List<Observer> more) {
        List<Observer> all = new ArrayList<>(more);
        all.addAll(observers);
        observers = List.copyOf(all);
        apiKeys = new short[observers.size()];
        fieldObservers = new FieldObserver[apiKeys.length];
        for (int i = 0; i < apiKeys.length; i++) {
            apiKeys[i] = observers.get(i).apiKey().id;
            fieldObservers[i] = observers.get(i) instanceof FieldObserver fields ? fields : null;
            if (observers.get(i) instanceof Recorder found) {
                recorder = found;
                found.attach(memory, contexts);
            }
        }
    }

    /**
     * Returns the {@code Tap} that shows a relayed request and its response to the observers, or null if no observer is
     * interested. Called when the request starts. The tap releases itself at the end of the response. If the response
     * never completes, the caller must release the tap. Allocates nothing for field observers.
     */
    public @Nullable Tap tap(short apiKey, short version) {
        KnownApi known = KnownApi.find(apiKey);
        if (known == null) {
            return null;
        }
        ObserverTap direct = directTap(known, version);
        if (recorder == null || !recorder.admit(known, version)) {
            return direct;
        }
        try {
            return recorder.start(known.key(), version, direct);
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            ObserverGuard.failed(known.key(), e);
            return direct;
        }
    }

    /** Like {@link #tap}, but without the recorder. */
    @Nullable
    ObserverTap directTap(KnownApi known, short version) {
        ApiKeys api = known.key();
        ObserverTap tap = null;
        List<Observer> copying = null;
        for (int i = 0; i < apiKeys.length; i++) {
            if (apiKeys[i] != known.id()) {
                continue;
            }
            FieldObserver fields = fieldObservers[i];
            Observer observer = fields == null ? observers.get(i) : fields;
            if (!known.has(version) || !isInterested(observer)) {
                continue;
            }
            tap = tap == null ? open(api, version) : tap;
            if (tap == null) {
                return null;
            } else if (fields != null) {
                tap.add(fields);
            } else {
                copying = copying == null ? new ArrayList<>() : copying;
                copying.add(observer);
            }
        }
        if (tap != null && copying != null) {
            tap.add(messageTap(api, copying));
        }
        return tap;
    }

    private static boolean isInterested(Observer observer) {
        try {
            return observer.isInterested();
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            ObserverGuard.failed(observer.apiKey(), e);
            return false;
        }
    }

    private @Nullable ObserverTap open(ApiKeys api, short version) {
        if (openTaps >= FREE_TAPS && !memory.tryAcquireQuietly(BYTES_PER_TAP, memory.capacity() / 2)) {
            return null;
        }
        openTaps++;
        ObserverTap tap = idleTaps.take(api);
        tap.open(this, api, version);
        return tap;
    }

    /** Takes back a tap for reuse, after its response has ended or will never arrive. */
    void released(ObserverTap tap) {
        if (--openTaps >= FREE_TAPS) {
            memory.release(BYTES_PER_TAP);
        }
        idleTaps.giveBack(tap);
    }

    private MessageTap messageTap(ApiKeys api, List<Observer> interested) {
        return new MessageTap(
                api,
                memory,
                openTaps == 1 ? MessageTap.SMALL_BYTES : 0,
                (header, request, response) -> deliver(interested, request, response, contexts.apply(header)));
    }

    /** Tells the observers that the broker has rejected a login. Never throws. */
    public void loginFailed(Optional<String> claimedUser, Errors error, String message) {
        for (Observer observer : observers) {
            try {
                if (observer instanceof LoginObserver logins) {
                    logins.loginFailed(claimedUser, error, message);
                }
            } catch (RuntimeException | LinkageError | StackOverflowError e) {
                ObserverGuard.failed(observer.apiKey(), e);
            }
        }
    }

    /** Tells the observers that the connection has ended. Never throws. */
    public void connectionClosed() {
        for (Observer observer : observers) {
            try {
                observer.connectionClosed();
            } catch (RuntimeException | LinkageError | StackOverflowError e) {
                ObserverGuard.failed(observer.apiKey(), e);
            }
        }
    }

    /** Shows the observers a request as the last filter has sent it, together with the response. Never throws. */
    public void exchanged(ApiKeys api, ApiMessage request, ApiMessage response, AuthorizableRequestContext client) {
        Recorder by = recorder;
        if (by != null) {
            ObserverGuard.run(api.name(), () -> by.exchanged(api, request, response, client));
        }
        List<Observer> interested = interestedIn(api);
        if (!interested.isEmpty()) {
            deliver(interested, (ApiMessage) request.duplicate(), (ApiMessage) response.duplicate(), client);
        }
    }

    private List<Observer> interestedIn(ApiKeys api) {
        List<Observer> interested = new ArrayList<>();
        for (int i = 0; i < apiKeys.length; i++) {
            if (apiKeys[i] == api.id && isInterested(observers.get(i))) {
                interested.add(observers.get(i));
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
            } catch (RuntimeException | LinkageError | StackOverflowError e) {
                ObserverGuard.failed(observer.apiKey(), e);
            }
        }
    }
}
