package dev.topoxy.core.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.tls.BrokerTls;
import dev.topoxy.core.tls.BrokerTlsSettings;
import dev.topoxy.core.tls.UntestedFilesException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangedTlsFilesCheckTest {

    @Test
    void an_outage_is_not_blamed_on_the_files() throws Exception {
        var down = new HostPort("127.0.0.1", TestProxy.freePorts(1).get(0));
        var check = new ChangedTlsFilesCheck(List.of(down), List::of, Duration.ofSeconds(30));

        try (BrokerTls changed = BrokerTls.loadOnce("upstream.tls", BrokerTlsSettings.DEFAULT)) {
            assertThatThrownBy(() -> check.run(changed))
                    .isInstanceOf(UntestedFilesException.class)
                    .hasMessageContaining(down.toString());
        }
    }
}
