package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.testkit.FreePorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BrokerCheckTest {

    @Test
    void a_cluster_is_reachable_without_its_bootstrap_servers_if_a_known_broker_is() throws Exception {
        List<HostPort> known = new ArrayList<>();
        BrokerCheck check = new BrokerCheck("main", List.of(new HostPort("127.0.0.1", FreePorts.one())), () -> known);
        check.run();
        assertThat(check.failure()).isPresent();

        try (ServerSocket broker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            known.add(new HostPort("127.0.0.1", broker.getLocalPort()));
            check.run();
            assertThat(check.failure()).isEmpty();
        }
    }
}
