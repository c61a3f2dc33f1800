package dev.topoxy.filters.description;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.StreamsGroup;
import dev.topoxy.filters.testkit.StubBroker;
import dev.topoxy.filters.testkit.TestFilters;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("long")
class ClientWarningsTest {

    @Test
    void a_rejected_push_is_logged_with_group_member_client_and_principal() {
        Logger logger = (Logger) LoggerFactory.getLogger(DescriptionUpdateFilter.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            StubBroker broker = StubBroker.kafka43();
            StreamsGroup group = new StreamsGroup("g\n1").on(broker);
            ScriptedConnection connection = new ScriptedConnection(
                    broker, new TestFilters(new ScriptedService().serve(), TopologyDescriptionSettings.memory()));
            connection.clientId("evil\rclient");
            // Other tests in this JVM may have reached the limit of log messages per interval.
            Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> {
                for (int i = 0; i < 100; i++) {
                    var unused = connection.send(group.push("no\nmember"), 0).join();
                }
                return !lines.list.isEmpty();
            });
        } finally {
            logger.detachAppender(lines);
        }
        assertThat(lines.list).hasSizeBetween(1, 50);
        assertThat(lines.list.get(0).getFormattedMessage())
                .contains("'g\\n1'", "'no\\nmember'", "'evil\\rclient'", "User:ANONYMOUS", "Connection c")
                .doesNotContain("\n", "\r");
    }
}
