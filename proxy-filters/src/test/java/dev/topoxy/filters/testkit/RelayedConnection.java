package dev.topoxy.filters.testkit;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Client;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.RequestContext;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.tap.Observers;
import dev.topoxy.core.tap.Tap;
import dev.topoxy.core.wire.FrameSink;
import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** A client connection whose requests and responses pass the observers of a feature as bytes, like relayed ones. */
public final class RelayedConnection extends TestConnection {
    private static final FrameSink BROKER = (bytes, last) -> {};

    /** The topic ids that observers have asked for, and the response that they get. */
    public final List<Uuid> described = new ArrayList<>();

    public final CompletableFuture<MetadataResponseData> description = new CompletableFuture<>();

    private final Client client;
    private final Observers observers;
    private BrokerApis apis = BrokerApis.ALL_SUPPORTED;

    /**
     * @param address an IP address
     */
    public RelayedConnection(Feature feature, String clientId, String user, String address) {
        KafkaPrincipal principal = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user);
        client = new Client(clientId, new InetSocketAddress(address, 0).getAddress(), principal);
        observers = new Observers(feature.observers(this), HeapShare.unlimited(), header -> context());
    }

    public AuthorizableRequestContext context() {
        return new RequestContext(
                "main", SecurityProtocol.SASL_PLAINTEXT, client.principal(), client.address(), 0, 0, client.id(), 1);
    }

    /** Passes a request and its response in the latest version. */
    public void pass(ApiMessage request, ApiMessage response) {
        exchange(request, response, request.highestSupportedVersion()).run();
    }

    /** Encodes a request and its response, and returns what passes them. That allocates nothing by itself. */
    public Runnable exchange(ApiMessage request, ApiMessage response, int version) {
        ByteBuf sent = requestFrame(request, version);
        ByteBuf received = responseFrame(response, version);
        return () -> {
            Tap tap = observers.tap(request.apiKey(), (short) version);
            if (tap != null) {
                tap.before(BROKER).accept(sent, true);
                tap.startResponse();
                tap.response(received, true);
            }
        };
    }

    /** Starts a request in a version that kafka-clients cannot encode. */
    public void sendUnknownVersion(ApiKeys api, int version) {
        if (observers.tap(api.id, (short) version) != null) {
            throw new IllegalArgumentException(api + " v" + version + " is known");
        }
    }

    /** Replaces the versions of the broker. Call it before the first request. */
    public void brokerSupports(BrokerApis versions) {
        apis = versions;
    }

    public void disconnect() {
        observers.connectionClosed();
    }

    public void failLogin(String claimedUser) {
        observers.loginFailed(Optional.of(claimedUser), Errors.SASL_AUTHENTICATION_FAILED, "Invalid password");
    }

    @Override
    public Client client() {
        return client;
    }

    @Override
    public <R extends ApiMessage> CompletableFuture<R> ask(ApiMessage request, int newestVersion) {
        return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<MetadataResponseData> describeTopic(Uuid topicId) {
        described.add(topicId);
        return description;
    }

    @Override
    BrokerApis apis() {
        return apis;
    }
}
