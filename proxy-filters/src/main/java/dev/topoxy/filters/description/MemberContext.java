package dev.topoxy.filters.description;

import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.PushContext;
import java.net.InetAddress;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * The request context that a plugin gets with a pushed topology description. It extends the context of the client's
 * request with the id and the topology of the member that sent the description.
 *
 * @param request the context of the request
 * @param memberId the member that sent the description; empty if the member is unknown
 * @param topology the topology that the member described
 */
public record MemberContext(AuthorizableRequestContext request, String memberId, TopologyVersion topology)
        implements PushContext {

    @Override
    public int topologyEpoch() {
        return topology.epoch();
    }

    @Override
    public Uuid baseId() {
        return topology.id();
    }

    @Override
    public String listenerName() {
        return request.listenerName();
    }

    @Override
    public SecurityProtocol securityProtocol() {
        return request.securityProtocol();
    }

    @Override
    public KafkaPrincipal principal() {
        return request.principal();
    }

    @Override
    public InetAddress clientAddress() {
        return request.clientAddress();
    }

    @Override
    public int requestType() {
        return request.requestType();
    }

    @Override
    public int requestVersion() {
        return request.requestVersion();
    }

    @Override
    public String clientId() {
        return request.clientId();
    }

    @Override
    public int correlationId() {
        return request.correlationId();
    }
}
