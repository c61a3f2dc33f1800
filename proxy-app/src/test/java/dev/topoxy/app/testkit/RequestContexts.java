package dev.topoxy.app.testkit;

import dev.topoxy.core.filter.RequestContext;
import java.net.InetAddress;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Request contexts for tests that call a store directly. */
public final class RequestContexts {

    /** The context of a push from a client that has not logged in. */
    public static final RequestContext ANONYMOUS_PUSH = new RequestContext(
            "main",
            SecurityProtocol.PLAINTEXT,
            KafkaPrincipal.ANONYMOUS,
            InetAddress.getLoopbackAddress(),
            ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE.id,
            0,
            "client",
            1);

    private RequestContexts() {}
}
