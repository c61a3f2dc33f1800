package dev.topoxy.it.kip1331.conformance;

import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

/**
 * A target of scenarios.
 *
 * @param bootstrap address for clients without a login
 * @param secured address for clients that log in; their permissions depend on ACLs
 * @param sidecars an address for each instance of an application. Behind a proxy, they share nothing but the plugin's
 *     files.
 * @param calls the directory in which the plugin records its calls
 * @param cluster cluster of the target
 */
record ConformanceTarget(
        String name, String bootstrap, String secured, List<String> sidecars, Path calls, KafkaCluster cluster) {

    /** An existing topic with two partitions, which is the source topic of raw members. */
    static final String INPUT = "conformance-input";

    RawClient connect() throws IOException {
        return RawClient.connect(bootstrap);
    }

    Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", bootstrap));
    }
}
