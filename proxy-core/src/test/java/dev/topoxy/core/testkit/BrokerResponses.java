package dev.topoxy.core.testkit;

import dev.topoxy.core.address.HostPort;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Responses of a broker that knows the addresses of all nodes. */
public final class BrokerResponses {

    private BrokerResponses() {}

    /** Responds to ApiVersions and Metadata requests as a broker does, and to others with arbitrary bytes. */
    public static byte[] to(Request request, Map<Integer, HostPort> nodes) {
        if (request.apiKey() == ApiKeys.API_VERSIONS.id) {
            ApiVersionsResponseData versions = new ApiVersionsResponseData();
            versions.apiKeys()
                    .add(new ApiVersionsResponseData.ApiVersion()
                            .setApiKey(ApiKeys.METADATA.id)
                            .setMaxVersion((short) 12));
            return Frames.response(request.version(), request.correlationId(), versions);
        }
        if (request.apiKey() != ApiKeys.METADATA.id) {
            return Frames.opaqueResponse(request.correlationId(), 5);
        }
        MetadataResponseData metadata = new MetadataResponseData();
        nodes.forEach((id, address) -> metadata.brokers()
                .add(new MetadataResponseData.MetadataResponseBroker()
                        .setNodeId(id)
                        .setHost(address.host())
                        .setPort(address.port())));
        return Frames.response(12, request.correlationId(), metadata);
    }

    /** Responds with a body that is as long as the request. */
    public static byte[] echo(Request request) {
        return Frames.opaqueResponse(request.correlationId(), request.frame().length);
    }

    /** Returns what the port of a KRaft controller responds to ApiVersions. */
    public static byte[] ofController(Request request) {
        var response = new ApiVersionsResponseData();
        ApiKeys.controllerApis()
                .forEach(api -> response.apiKeys()
                        .add(new ApiVersionsResponseData.ApiVersion()
                                .setApiKey(api.id)
                                .setMaxVersion(api.latestVersion())));
        return Frames.response(request.version(), request.correlationId(), response);
    }
}
