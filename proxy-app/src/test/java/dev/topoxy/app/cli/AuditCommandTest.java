package dev.topoxy.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.topoxy.app.api.RiskEntry;
import dev.topoxy.testkit.FreePorts;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what {@code topoxy audit} does without a broker. */
class AuditCommandTest {

    private static CommandException failure(Map<String, String> environment, String... options) {
        return catchThrowableOfType(
                CommandException.class, () -> new AuditCommand().run(List.of(options), environment));
    }

    @Test
    void an_unreachable_cluster_is_named_and_prints_no_report() {
        String address = "127.0.0.1:" + FreePorts.one();

        CommandException failure = failure(
                Map.of("TOPOXY_ADMIN_LISTEN", "none", "TOPOXY_MODE", "sidecar"), "--bootstrap-servers", address);

        assertThat(failure).hasMessageContainingAll(address + " does not respond", "Fix: check the address");
        assertThat(failure.exitCode()).isEqualTo(1);
        assertThat(failure.output()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "--format=json, set --bootstrap-servers",
        "--ignore=offsets, offsets_expire",
        "--applications=, --applications has an empty name",
        "--command-config=missing.properties, missing.properties"
    })
    void invalid_options_say_what_is_expected(String option, String message) {
        CommandException failure = failure(Map.of(), option);

        assertThat(failure).hasMessageContaining(message);
        assertThat(failure.isUsageError()).isTrue();
    }

    @Test
    void the_name_of_a_group_cannot_forge_a_command_or_a_result() {
        String name = "\n$ rm -r ~\nResult: fine %s \u001b[2J";
        var risk = new RiskEntry("offsets_expire", true, name, name, List.of(), null, null, null);
        var entry = new AuditReport.Entry(name, "classic", 0, 1, null, 0, "Unknown.", true, List.of(risk), List.of());

        String text = AuditText.of(new AuditReport(Instant.EPOCH, true, true, List.of(), List.of(entry)));

        assertThat(text).doesNotContain("\u001b").endsWith("\nResult: 1 of 1 application may lose data.\n");
        assertThat(text.lines())
                .noneMatch(line -> line.strip().startsWith("$"))
                .filteredOn(line -> line.startsWith("Result"))
                .hasSize(1);
    }
}
