package dev.topoxy.filters.description;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.wire.ApiVersionRange;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Answers KIP-1331 requests while topology descriptions are turned off in the proxy. The responses are those of a
 * broker that supports the KIP but has no description plugin.
 *
 * <p>The filters advertise no additional API versions, so they only answer clients that ignore the ApiVersions
 * response. Without the filters, an older broker would close the connection when such a client sends a KIP-1331
 * request.
 */
public final class DisabledDescriptionFilters implements Feature {

    @Override
    public List<Filter<?, ?>> filters(ClientConnection connection) {
        return List.of(new Push(connection), new Describe(connection));
    }

    private record Push(ClientConnection connection)
            implements Filter<
                    StreamsGroupTopologyDescriptionUpdateRequestData,
                    StreamsGroupTopologyDescriptionUpdateResponseData> {

        @Override
        public ApiKeys apiKey() {
            return ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE;
        }

        @Override
        public Optional<ApiVersionRange> offer(BrokerApis broker) {
            return broker.range(apiKey());
        }

        @Override
        public boolean isInterested() {
            return connection.knownBrokerApis().flatMap(this::offer).isEmpty();
        }

        @Override
        public boolean accepts(short version, BrokerApis broker) {
            return version == 0;
        }

        @Override
        public CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> handle(
                StreamsGroupTopologyDescriptionUpdateRequestData request, Call call) {
            return connection
                    .brokerApis()
                    .thenCompose(broker -> offer(broker).isPresent()
                            ? call.proceed(request)
                            : CompletableFuture.completedFuture(new StreamsGroupTopologyDescriptionUpdateResponseData()
                                    .setErrorCode(Errors.UNSUPPORTED_VERSION.code())
                                    .setErrorMessage("The proxy has no topology description plugin.")));
        }
    }

    private record Describe(ClientConnection connection)
            implements Filter<StreamsGroupDescribeRequestData, StreamsGroupDescribeResponseData> {

        @Override
        public ApiKeys apiKey() {
            return ApiKeys.STREAMS_GROUP_DESCRIBE;
        }

        @Override
        public Optional<ApiVersionRange> offer(BrokerApis broker) {
            return broker.range(apiKey());
        }

        @Override
        public boolean isInterested() {
            return connection
                    .knownBrokerApis()
                    .filter(this::describesTopologies)
                    .isEmpty();
        }

        private boolean describesTopologies(BrokerApis broker) {
            return offer(broker).filter(range -> range.max() >= 1).isPresent();
        }

        @Override
        public boolean accepts(short version, BrokerApis broker) {
            return version <= 1;
        }

        @Override
        public CompletableFuture<StreamsGroupDescribeResponseData> handle(
                StreamsGroupDescribeRequestData request, Call call) {
            return connection
                    .brokerApis()
                    .thenCompose(broker -> request.includeTopologyDescription() && !describesTopologies(broker)
                            ? notStored(request, call)
                            : call.proceed(request));
        }

        private static CompletableFuture<StreamsGroupDescribeResponseData> notStored(
                StreamsGroupDescribeRequestData request, Call call) {
            return call.<StreamsGroupDescribeResponseData>proceed(request.setIncludeTopologyDescription(false))
                    .thenApply(response -> {
                        response.groups().stream()
                                .filter(group -> group.errorCode() == Errors.NONE.code())
                                .forEach(group -> group.setTopologyDescriptionStatus(DescribeFilter.Status.NOT_STORED));
                        return response;
                    });
        }
    }
}
