package dev.topoxy.filters.description.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PluginOutageTest {

    private final Throwable poolTimeout = new IllegalStateException("pool", new IOException("Connection refused"));

    private final AtomicLong now = new AtomicLong();
    private final PluginOutage outage = new PluginOutage(
            "acme.Table", new PluginSecrets(Map.of("db.password", "hunter2", "user", "topoxy")), now::get);

    @Test
    void an_outage_names_its_root_cause_and_ends_when_the_call_succeeds() {
        outage.failed(PluginOperation.GET, poolTimeout);
        outage.succeeded(PluginOperation.REQUIRES_PUSH);
        assertThat(outage.text().orElseThrow()).contains("acme.Table", "read", "Connection refused");
        assertThat(PluginFailures.describe(poolTimeout)).contains("pool", "Connection refused");

        outage.succeeded(PluginOperation.GET);
        assertThat(outage.text()).isEmpty();
    }

    @Test
    void a_database_that_can_only_be_read_is_unavailable_until_no_write_has_failed_for_a_while() {
        outage.failed(PluginOperation.SET, poolTimeout);
        outage.succeeded(PluginOperation.GET);
        assertThat(outage.text()).isPresent();

        now.addAndGet(Duration.ofMinutes(6).toNanos());
        assertThat(outage.text()).isEmpty();
    }

    @Test
    void a_client_that_fills_the_queue_causes_no_outage() {
        outage.failed(PluginOperation.GET, new PluginCallException(PluginCallException.Reason.REFUSED, "busy", null));

        assertThat(outage.text()).isEmpty();
    }

    @Test
    void causes_that_form_a_cycle_are_reported() {
        var outer = new IOException("loop");
        outer.initCause(new IOException("loop", outer));

        outage.failed(PluginOperation.GET, outer);

        assertThat(outage.text().orElseThrow()).contains("loop");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topoxy cannot log in with hunter2",
                "jdbc:postgresql://db/x?user=topoxy&password=hunter3&ssl=true",
                "mongodb://topoxy:hun/ter@hunter3@db/x",
                "required username=\"topoxy\" Password=\"a hunter3\";"
            })
    void secrets_are_hidden(String message) {
        outage.failed(PluginOperation.GET, new IOException(message));

        assertThat(outage.text().orElseThrow()).contains("topoxy", "[hidden]").doesNotContain("hunter");
    }
}
