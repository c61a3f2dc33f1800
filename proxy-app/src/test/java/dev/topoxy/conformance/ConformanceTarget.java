package dev.topoxy.conformance;

import dev.topoxy.testkit.KafkaCluster;
import dev.topoxy.testkit.RawClient;
import java.io.IOException;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

/**
 * A target of scenarios.
 *
 * @param bootstrap address for clients without a login
 * @param secured address for clients that log in; their permissions depend on ACLs
 * @param cluster cluster of the target
 */
record ConformanceTarget(String name, String bootstrap, String secured, KafkaCluster cluster) {

    /** An existing topic with two partitions, which is the source topic of raw members. */
    static final String INPUT = "conformance-input";

    RawClient connect() throws IOException {
        return RawClient.connect(bootstrap);
    }

    Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", bootstrap));
    }
}
