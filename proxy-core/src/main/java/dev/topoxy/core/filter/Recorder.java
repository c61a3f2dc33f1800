package dev.topoxy.core.filter;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.HeapSize;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Records the traffic of one connection for observers that must not run on the event loop. It copies requests and
 * responses into a {@link TrafficBacklog}, without the keys and values of records. Another thread later replays the
 * copies to the observers, in a {@link Playback}.
 *
 * <p>If a copy does not fit into the backlog, the playback ends. A new one begins when the backlog has been applied up
 * to that point. To observers, such a gap therefore looks like a client that has reconnected. A connection can have
 * only one recorder.
 */
public final class Recorder implements LoginObserver {
    /**
     * The observers that recorders copy traffic for, and the backlog that leads to them. The functions are called while
     * the backlog is applied.
     *
     * @param apis the APIs to copy. Of a Produce request, that is only the part up to {@code acks}.
     * @param observers returns the observers for a playback. They cannot be message observers of APIs with records.
     */
    public record Subscribers(
            TrafficBacklog backlog,
            Set<ApiKeys> apis,
            Function<ClientConnection, List<Observer>> observers,
            GapListener gaps) {}

    /** Is told which exchanges the observers have missed. */
    public interface GapListener {
        /** Exchanges of a connection did not fit into the backlog, until about now. Empty means any connection. */
        void backlogFull(Optional<ClientConnection> connection);

        /** A client has sent a request in a version that kafka-clients does not know. The broker may reject it. */
        void unknownVersion(ClientConnection connection, ApiKeys api, short version);
    }

    private final ClientConnection connection;
    private final Subscribers subscribers;
    private @Nullable HeapShare memory;
    private @Nullable Function<RequestHeaderData, AuthorizableRequestContext> contexts;
    private @Nullable Playback playback;
    private Playback.@Nullable Peers peers;
    private @Nullable RecordRemover remover;

    public Recorder(ClientConnection connection, Subscribers subscribers) {
        this.connection = connection;
        this.subscribers = subscribers;
    }

    /** Takes what the {@link Observers} of a playback have in common with those of the connection. */
    void attach(HeapShare forCopies, Function<RequestHeaderData, AuthorizableRequestContext> ofRequests) {
        memory = forCopies;
        contexts = ofRequests;
    }

    /**
     * Returns whether to record a request that has just started. A request of a recorded API is not recorded if
     * kafka-clients does not know its version, and is reported as a gap instead.
     */
    boolean admit(short apiKey, short version) {
        if (!ApiKeys.hasId(apiKey)) {
            return false;
        }
        ApiKeys api = ApiKeys.forId(apiKey);
        if (!subscribers.apis.contains(api)) {
            return false;
        }
        if (version < api.oldestVersion() || version > api.latestVersion()) {
            ObserverGuard.run(api.name(), () -> reportUnknown(api, version));
            return false;
        }
        return true;
    }

    private void reportUnknown(ApiKeys api, short version) {
        Playback to = playback();
        to.append(0, () -> subscribers.gaps.unknownVersion(to, api, version));
    }

    RecordedExchange start(ApiKeys api, short version) {
        if (remover == null && RecordRemover.isNeededFor(api)) {
            remover = new RecordRemover();
        }
        return new RecordedExchange(playback(), api, version, RecordRemover.isNeededFor(api) ? remover : null);
    }

    void exchanged(ApiKeys api, ApiMessage request, ApiMessage response, AuthorizableRequestContext client) {
        if (subscribers.apis.contains(api)) {
            ApiMessage sent = (ApiMessage) request.duplicate();
            ApiMessage received = (ApiMessage) response.duplicate();
            Playback to = playback();
            to.append(
                    HeapSize.of(List.of(sent, received, client)),
                    () -> to.observers().exchanged(api, sent, received, client));
        }
    }

    @Override
    public void loginFailed(Optional<String> claimedUser, Errors error, String message) {
        Playback to = playback();
        to.append(
                HeapSize.of(List.of(claimedUser, message)),
                () -> to.observers().loginFailed(claimedUser, error, message));
    }

    @Override
    public void connectionClosed() {
        if (playback != null) {
            playback.end(false);
        }
    }

    /** Returns the playback for an exchange that starts, after telling it of a new login or broker. */
    private Playback playback() {
        if (playback == null || playback.isOver()) {
            peers = readPeers();
            playback = new Playback(connection, peers, subscribers);
            playback.begin(Objects.requireNonNull(memory));
        } else if (peers == null || !peers.areThoseOf(connection)) {
            peers = readPeers();
            playback.change(peers);
        }
        return playback;
    }

    private Playback.Peers readPeers() {
        SecurityProtocol protocol =
                Objects.requireNonNull(contexts).apply(new RequestHeaderData()).securityProtocol();
        return new Playback.Peers(
                connection.client(),
                protocol,
                connection.isJavaClient(),
                connection.broker(),
                connection.knownBrokerApis());
    }
}
