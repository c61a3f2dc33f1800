package dev.topoxy.core.session;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.AddressRewriters;
import dev.topoxy.core.address.BrokerProblem;
import dev.topoxy.core.address.PortReport;
import dev.topoxy.core.broker.ControllerPort;
import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.core.wire.ApiVersionRange;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.LoggerFactory;

/**
 * Adjusts the broker's ApiVersions response, so that clients only use versions that the proxy can handle. If the proxy
 * has to parse the messages of an API, it does not advertise versions that are too new for it to parse. For example, a
 * broker supports JoinGroup 0-10, and the proxy's kafka-clients library knows 0-9. Clients are offered 0-9 if the proxy
 * monitors groups, and 0-10 otherwise.
 *
 * <ul>
 *   <li>If a filter handles an API, the filter chooses the advertised versions.
 *   <li>If responses of an API contain broker addresses, only the versions that the proxy can rewrite are advertised.
 *   <li>If the proxy only watches an API, the versions that kafka-clients does not know are removed. If no version
 *       would be left, nothing is removed, because monitoring must never make a client fail.
 *   <li>All other APIs are advertised unchanged, even if kafka-clients does not know them.
 * </ul>
 *
 * <p>If a client uses a hidden version anyway, the proxy closes the connection if it has to change the request or its
 * response. Otherwise it relays the request, and the application has the status {@code unknown}.
 */
final class ApiVersionsFilter implements Filter<ApiVersionsRequestData, ApiVersionsResponseData> {

    private static final int MAX_REQUEST_BYTES = 128 * 1024;

    /** Logs each warning only once, which means once for each cluster and broker release. */
    private static final RateLimitedLog log = new RateLimitedLog(
            LoggerFactory.getLogger(ApiVersionsFilter.class), ChronoUnit.CENTURIES.getDuration(), Integer.MAX_VALUE);

    private final Relay relay;
    private final FilteredConnection connection;
    private final Feature features;
    private final AddressBook addresses;

    ApiVersionsFilter(Relay relay, FilteredConnection connection, SessionSettings settings) {
        features = settings.features();
        addresses = settings.addresses();
        this.relay = relay;
        this.connection = connection;
    }

    @Override
    public ApiKeys apiKey() {
        return ApiKeys.API_VERSIONS;
    }

    /** Returns a low limit, because the request contains only the name and version of the client software. */
    @Override
    public int maxRequestBytes() {
        return MAX_REQUEST_BYTES;
    }

    @Override
    public CompletableFuture<ApiVersionsResponseData> handle(ApiVersionsRequestData request, Call call) {
        connection.setClientSoftware(request.clientSoftwareName(), request.clientSoftwareVersion());
        if (!relay.router().isAtRequestedNode()) {
            // The request names the node that the client wants, but the connection may lead to a different broker. That
            // broker would tell the client to start again from its bootstrap servers (KIP-1242).
            request.setClusterId(null).setNodeId(-1);
        }
        relay.diagnostics().askedForApiVersions();
        return call.<ApiVersionsResponseData>sendToBroker(request, call.version())
                .thenApply(this::adjust)
                .thenCompose(response -> addPortReport(response, call));
    }

    private CompletableFuture<ApiVersionsResponseData> addPortReport(ApiVersionsResponseData response, Call call) {
        if (!connection.isPing() || !addresses.usesNodePorts() || response.errorCode() != Errors.NONE.code()) {
            return CompletableFuture.completedFuture(response);
        }
        CompletableFuture<List<Integer>> lookup = features.nodeIds()
                .filter(source -> connection.softwareVersion().equals(PortReport.WITH_LOOKUP))
                .map(source -> call.onEventLoop(source.nodeIds()))
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()));
        return lookup.thenApply(nodeIds -> {
            List<BrokerProblem> problems =
                    nodeIds.isEmpty() ? addresses.missingPorts() : addresses.missingPortsOf(nodeIds);
            new PortReport(problems.stream().map(BrokerProblem::message).toList()).addTo(response);
            return response;
        });
    }

    /**
     * Returns the response to a request whose version is too new for the proxy. A broker sends the same response for a
     * version that it does not know, and the client then retries with a supported version. Source: KIP-35, KIP-511.
     */
    static ApiVersionsResponseData unsupportedVersion() {
        ApiVersionsResponseData response =
                new ApiVersionsResponseData().setErrorCode(Errors.UNSUPPORTED_VERSION.code());
        offer(response, ApiKeys.API_VERSIONS.id, Optional.of(ApiVersionRange.supported(ApiKeys.API_VERSIONS)));
        return response;
    }

    private ApiVersionsResponseData adjust(ApiVersionsResponseData response) {
        if (ControllerPort.hasSent(response)) {
            relay.diagnostics().foundController();
        }
        BrokerApis broker = BrokerApis.of(response);
        if (response.errorCode() == Errors.NONE.code()) {
            connection.proxyRequests().setBrokerApis(broker);
            for (Filter<?, ?> filter : connection.chains()) {
                offer(response, filter.apiKey().id, filter.offer(broker));
            }
        }
        offer(response, apiKey().id, offer(broker));
        for (ApiKeys api : AddressRewriters.apis()) {
            Optional<ApiVersionRange> supported = AddressRewriters.supported(api);
            offer(response, api.id, broker.range(api).flatMap(range -> supported.flatMap(range::intersect)));
        }
        features.observedApis().forEach(api -> removeNewerVersions(response, api));
        if (response.errorCode() == Errors.NONE.code()) {
            logHeldBack(broker, response);
        }
        return response;
    }

    private static void removeNewerVersions(ApiVersionsResponseData response, ApiKeys api) {
        ApiVersion offered = response.apiKeys().find(api.id);
        if (offered != null && offered.minVersion() <= api.latestVersion()) {
            offered.setMaxVersion((short) Math.min(offered.maxVersion(), api.latestVersion()));
        }
    }

    private void logHeldBack(BrokerApis broker, ApiVersionsResponseData response) {
        StringJoiner heldBack = new StringJoiner(", ");
        for (ApiKeys api : ApiKeys.values()) {
            ApiVersion offered = response.apiKeys().find(api.id);
            broker.range(api)
                    .map(ApiVersionRange::max)
                    .filter(newest -> newest > api.latestVersion())
                    .filter(newest -> offered == null || offered.maxVersion() < newest)
                    .ifPresent(newest -> heldBack.add(api.name + " v" + newest));
        }
        if (heldBack.length() > 0) {
            log.warn(
                    connection.clusterName() + heldBack,
                    "Cluster {}: the brokers support newer API versions than Topoxy can read: {}. Topoxy does not offer"
                            + " them, so clients use older ones. Upgrade Topoxy if a client needs them.",
                    connection.clusterName(),
                    heldBack.toString());
        }
    }

    private static void offer(ApiVersionsResponseData response, short apiKey, Optional<ApiVersionRange> versions) {
        ApiVersion present = response.apiKeys().find(apiKey);
        if (versions.isEmpty()) {
            if (present != null) {
                response.apiKeys().remove(present);
            }
            return;
        }
        ApiVersion offered = present;
        if (offered == null) {
            offered = new ApiVersion().setApiKey(apiKey);
            response.apiKeys().add(offered);
        }
        offered.setMinVersion(versions.get().min()).setMaxVersion(versions.get().max());
    }
}
