package dev.topoxy.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.topoxy.app.api.RiskEntry;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.monitor.judge.risk.Risk;
import dev.topoxy.monitor.judge.risk.RiskReport;
import dev.topoxy.monitor.judge.risk.UncheckedRisks;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.report.command.ClusterAudit;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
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
        var risk = new RiskEntry("offsets_expire", true, name, name, null, null, null, List.of(), null, null, null);
        var entry = new AuditReport.Entry(
                name, "classic", 0, 1, null, 0, "Unknown.", true, List.of(), List.of(risk), List.of());

        String text = AuditText.of(
                new AuditReport(Instant.EPOCH, true, true, List.of(), List.of(), List.of(), List.of(entry)));

        assertThat(text).doesNotContain("\u001b").endsWith("\nResult: 1 of 1 application may lose data.\n");
        assertThat(text.lines())
                .noneMatch(line -> line.strip().startsWith("$"))
                .filteredOn(line -> line.startsWith("Result"))
                .hasSize(1);
    }

    private static AuditReport auditWithout(UncheckedRisks.Cause cause, Risk.Kind kind, Set<Risk.Kind> ignored) {
        var omitted = new UncheckedRisks(cause, List.of(kind), List.of(), "No answer.", Optional.empty());
        List<ClusterAudit.Audited> applications = Stream.of("orders", "invoices")
                .map(name -> new ClusterAudit.Audited(
                        Application.builder(name, Instant.EPOCH).build(),
                        new RiskReport(List.of(), List.of(omitted), false)))
                .toList();
        return AuditReport.of(
                new ClusterAudit(applications, List.of()), ignored, Set.of(), Instant.EPOCH, command -> command);
    }

    @ParameterizedTest
    @CsvSource({"UNCERTAIN, CHANGELOG_NOT_COMPACTED", "DENIED, SLOW_FAILOVER", "UNANSWERED, MIN_INSYNC_REPLICAS"})
    void a_doubt_is_named_once_with_the_option_that_accepts_it(UncheckedRisks.Cause cause, Risk.Kind kind) {
        AuditReport report = auditWithout(cause, kind, Set.of(Risk.Kind.OFFSETS_EXPIRE));

        assertThat(report.complete()).isFalse();
        assertThat(AuditText.of(report))
                .containsOnlyOnce("No answer.")
                .containsOnlyOnce("--ignore offsets_expire," + JsonRecords.word(kind) + "\n")
                .endsWith("Result: could not tell whether data is at risk; fully checked 0 of 2 applications.\n");
        assertThat(auditWithout(cause, kind, Set.of(kind)).verdict())
                .startsWith("found no risk")
                .endsWith("ignoring " + JsonRecords.word(kind));
    }

    private static AuditReport auditOfTwoChangelogs(UncheckedRisks.Cause cause, String... windowed) {
        var doubt = new UncheckedRisks(
                cause,
                List.of(Risk.Kind.CHANGELOG_EXPIRES),
                List.of("a-changelog", "b-changelog"),
                "",
                Optional.empty());
        var audited = new ClusterAudit.Audited(
                Application.builder("orders", Instant.EPOCH).build(), new RiskReport(List.of(), List.of(doubt), false));
        return AuditReport.of(
                new ClusterAudit(List.of(audited), List.of()), Set.of(), Set.of(windowed), Instant.EPOCH, same -> same);
    }

    @Test
    void a_changelog_that_deletes_is_in_doubt_until_it_is_confirmed_by_name() {
        AuditReport half = auditOfTwoChangelogs(UncheckedRisks.Cause.UNCERTAIN, "b-changelog");

        assertThat(half.complete()).isFalse();
        assertThat(AuditText.of(half))
                .contains("changelog_expires in a-changelog\n", "--windowed b-changelog,a-changelog\n")
                .doesNotContain("--ignore");
        assertThat(auditOfTwoChangelogs(UncheckedRisks.Cause.UNCERTAIN, "a-changelog", "b-changelog")
                        .complete())
                .isTrue();
        assertThat(auditOfTwoChangelogs(UncheckedRisks.Cause.DENIED, "a-changelog", "b-changelog")
                        .complete())
                .as("settings that were not read")
                .isFalse();
    }
}
