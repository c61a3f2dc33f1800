package dev.topoxy.app.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import java.util.Optional;
import org.apache.kafka.clients.admin.internals.PartitionLeaderStrategy;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LogbackConfiguratorTest {

    @Test
    void the_application_uses_this_configurator() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        assertThat(context.getLogger("org.apache.kafka").getLevel()).isEqualTo(Level.WARN);
    }

    @Test
    void the_default_level_is_info() {
        assertThat(LogbackConfigurator.level(Optional.of("debug"))).isEqualTo(Level.DEBUG);
        assertThat(LogbackConfigurator.level(Optional.empty())).isEqualTo(Level.INFO);
        assertThat(LogbackConfigurator.level(Optional.of("loud"))).isEqualTo(Level.INFO);
    }

    @Test
    void an_unknown_level_causes_a_warning() {
        assertThat(LogbackConfigurator.invalidLevel(Optional.of("loud")))
                .contains("Unknown TOPOXY_LOG_LEVEL 'loud'. Using INFO. Set it to ERROR, WARN, INFO, DEBUG or TRACE.");
        assertThat(LogbackConfigurator.invalidLevel(Optional.of("Trace"))).isEmpty();
        assertThat(LogbackConfigurator.invalidLevel(Optional.empty())).isEmpty();
    }

    @Test
    void the_default_format_is_text() {
        assertThat(LogbackConfigurator.layout(Optional.empty())).isInstanceOf(TextLayout.class);
        assertThat(LogbackConfigurator.layout(Optional.of("text"))).isInstanceOf(TextLayout.class);
        assertThat(LogbackConfigurator.layout(Optional.of("JSON"))).isInstanceOf(JsonLayout.class);
    }

    @Test
    void an_unknown_format_causes_a_warning() {
        assertThat(LogbackConfigurator.layout(Optional.of("xml"))).isInstanceOf(TextLayout.class);
        assertThat(LogbackConfigurator.invalidFormat(Optional.of("xml")))
                .contains("Unknown TOPOXY_LOG_FORMAT 'xml'. Using text. Set it to text or json.");
        assertThat(LogbackConfigurator.invalidFormat(Optional.of("json"))).isEmpty();
        assertThat(LogbackConfigurator.invalidFormat(Optional.empty())).isEmpty();
    }

    @Test
    void a_query_about_a_deleted_topic_logs_no_error() {
        assertThat(LoggerFactory.getLogger(PartitionLeaderStrategy.class).isErrorEnabled())
                .isFalse();
    }
}
