package dev.topoxy.filters.testkit;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.wire.ApiVersionRange;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * A broker that responds to requests with functions of the tests. Requests and responses are encoded and decoded in the
 * version in which they are sent.
 */
public final class StubBroker {

    /** A request that the broker has received. */
    public record Received(ApiKeys api, short version, ApiMessage body) {}

    private final Map<ApiKeys, Function<ApiMessage, CompletableFuture<? extends ApiMessage>>> responses =
            new EnumMap<>(ApiKeys.class);
    private final List<Received> received = new ArrayList<>();
    private final Map<Short, ApiVersionRange> ranges = new HashMap<>();
    private int metadataVersion = 30;

    /** Returns a broker that supports the APIs of Kafka 4.3 that the filters use. */
    public static StubBroker kafka43() {
        StubBroker broker = new StubBroker();
        broker.supports(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, 0);
        broker.supports(ApiKeys.STREAMS_GROUP_DESCRIBE, 0, 0);
        broker.supports(ApiKeys.DESCRIBE_GROUPS, 0, 6);
        broker.supports(ApiKeys.DELETE_GROUPS, 0, 2);
        return broker;
    }

    /**
     * Returns a broker that supports the APIs of Kafka 4.4 that the filters use, regardless of whether it has a plugin.
     */
    public static StubBroker kafka44() {
        StubBroker broker = kafka43();
        broker.supports(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, 1);
        broker.supports(ApiKeys.STREAMS_GROUP_DESCRIBE, 0, 1);
        broker.supports(ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, 0, 0);
        broker.supports(ApiKeys.DELETE_GROUPS, 0, 3);
        return broker;
    }

    public void supports(ApiKeys api, int min, int max) {
        ranges.put(api.id, ApiVersionRange.of(min, max));
    }

    public BrokerApis apis() {
        return new BrokerApis(ranges, metadataVersion);
    }

    /** Sets the level of the cluster's {@code metadata.version}. */
    public void metadataVersion(int level) {
        metadataVersion = level;
    }

    @SuppressWarnings("unchecked")
    public <Q extends ApiMessage> void respond(ApiKeys api, Function<Q, ? extends ApiMessage> handler) {
        responses.put(
                api, request -> CompletableFuture.completedFuture((Q) request).thenApply(handler));
    }

    public void respondLater(ApiKeys api, CompletableFuture<? extends ApiMessage> response) {
        responses.put(api, request -> response);
    }

    public List<Received> received() {
        return received;
    }

    public List<Received> received(ApiKeys api) {
        return received.stream().filter(each -> each.api() == api).toList();
    }

    @SuppressWarnings("unchecked")
    <R extends ApiMessage> CompletableFuture<R> send(ApiMessage request, short version) {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        if (!apis().supports(api, version)) {
            throw new AssertionError("The broker does not support " + api + " v" + version);
        }
        ApiMessage arrived = reread(request, api.messageType.newRequest(), version);
        received.add(new Received(api, version, arrived));
        var handler = responses.get(api);
        if (handler == null) {
            throw new AssertionError("Unexpected request " + api + " v" + version);
        }
        return handler.apply(arrived)
                .thenApply(response -> (R) reread(response, api.messageType.newResponse(), version));
    }

    /** Encodes the message and decodes it as the peer does. */
    static <M extends ApiMessage> M reread(ApiMessage from, M into, short version) {
        into.read(
                new ByteBufferAccessor(
                        MessageUtil.toByteBufferAccessor(from, version).buffer()),
                version);
        return into;
    }
}
