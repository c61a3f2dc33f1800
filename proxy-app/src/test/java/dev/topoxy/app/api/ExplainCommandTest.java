package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.monitor.judge.diagnosis.UnknownStatusReason;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.PartitionBuilder;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Runs {@code topoxy explain} against a real admin server. */
class ExplainCommandTest extends AbstractApiTest {

    private String explain(String... options) throws CommandException {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of("--admin", "http://" + listen));
        return Command.named("explain").orElseThrow().run(arguments, Map.of());
    }

    private void rejectDeployment(String reason) {
        deployment = Optional.of(new Deployment(
                "orders",
                Deployment.State.REFUSED,
                false,
                ReportedMetrics.NOW.minusSeconds(120),
                ReportedMetrics.NOW,
                Optional.empty(),
                List.of(),
                List.of(),
                List.of(),
                Optional.of(false),
                Optional.of(reason),
                List.of(),
                Optional.empty()));
        model.diagnose();
    }

    @Test
    void the_problem_comes_first_and_then_the_lag_and_the_events() throws Exception {
        rejectDeployment("Store \u001b[31mtotals\nStatus: healthy");

        String text = explain("orders");

        assertThat(text)
                .startsWith("Application orders in cluster main")
                .containsSubsequence(
                        "\nStatus: critical\n",
                        "\nProblem: The new version was rejected\n",
                        "(2 min). Store",
                        "\n  See docs/problems.md#deployment_refused\n",
                        "\nLag: ",
                        "\nEvents since ",
                        "The new version was rejected",
                        "Still open.")
                .doesNotContain("\u001b", "\nStatus: healthy");
    }

    @Test
    void an_ignored_problem_is_shown_as_such() throws Exception {
        model.declare(new DeclaredLimitsByPattern(List.of(new DeclaredLimitsByPattern.Entry(
                "orders", new DeclaredLimits(Optional.empty(), Optional.empty(), Set.of("deployment_refused"))))));
        rejectDeployment("A store is renamed.");

        assertThat(explain("orders"))
                .contains("\nIgnored: The new version was rejected\n")
                .doesNotContain("Status: critical", "Problem:");
        JsonNode details = json("/api/v1/clusters/main/applications/orders");
        assertThat(details.path("problems")).isEmpty();
        assertThat(details.at("/ignoredProblems/0/kind").asText()).isEqualTo("deployment_refused");
    }

    @Test
    void json_has_the_responses_of_the_api() throws Exception {
        rejectDeployment("A store is renamed.");

        JsonNode both = MAPPER.readTree(explain("--format", "json", "orders", "--minutes", "5"));

        assertThat(both.at("/application/problems/0/kind").asText()).isEqualTo("deployment_refused");
        assertThat(both.path("timeline"))
                .isEqualTo(json("/api/v1/clusters/main/applications/orders/timeline?minutes=5"));
        assertThat(both.at("/timeline/events/0/type").asText()).isEqualTo("deployment");
        assertThat(both.at("/timeline/events/0/state").asText()).isEqualTo("open");
        OpenApi api = new OpenApi(json("/api/v1/openapi.json"));
        String path = "/api/v1/clusters/{cluster}/applications/{application}/timeline";
        api.check(both.path("timeline"), api.schema(path, "application/json"), path);
    }

    @Test
    void the_response_has_the_states_and_the_reason_for_an_unknown_status() throws Exception {
        Instant now = ReportedMetrics.NOW;
        List<Member> members = List.of(
                Member.builder("m1", "a", "10.0.0.1", now).build(),
                Member.builder("m2", "b", "10.0.0.2", now.minusSeconds(40)).build());
        Application orders = Application.builder("orders", now)
                .membership(new Membership(members, List.of(), OptionalInt.empty()))
                .offsets(Offsets.group(
                        Offsets.partition("in", 0, 5, 5, now, now),
                        new PartitionBuilder(new TopicPartition("in", 1), PartitionState.UNATTENDED).build(),
                        new PartitionBuilder(new TopicPartition("in", 2), PartitionState.UNKNOWN)
                                .whyUnknown(Optional.of("Topoxy may not ask."))
                                .build()))
                .build();
        ByteArrayOutputStream written = new ByteArrayOutputStream();

        JsonRecords.write(
                ApplicationDetails.of(
                        model.applications(),
                        Verdict.unknown(orders, UnknownStatusReason.reason(orders)),
                        now,
                        List.of()),
                written);

        JsonNode response = MAPPER.readTree(written.toByteArray());
        assertThat(response.path("status").asText()).isEqualTo("unknown");
        assertThat(response.path("whyUnknown").asText()).startsWith("b has sent no heartbeat for 40 s");
        assertThat(response.path("partitionStates")).hasToString("{\"current\":1,\"unattended\":1,\"unknown\":1}");
        assertThat(response.path("members").findValuesAsText("memberState")).containsExactly("running", "silent");
        assertThat(response.path("topics").findValuesAsText("state"))
                .containsExactly("current", "unattended", "unknown");
        assertThat(response.at("/topics/0/unknownPartitions/1/whyUnknown").asText())
                .isEqualTo("Topoxy may not ask.");
        OpenApi api = new OpenApi(json("/api/v1/openapi.json"));
        String path = "/api/v1/clusters/{cluster}/applications/{application}";
        api.check(response, api.schema(path, "application/json"), path);
    }

    @Test
    void mistakes_are_explained_with_their_exit_codes() {
        assertFails(1, "does not know application 'ordres'", "ordres");
        assertFails(1, "does not know application 'ordres'", "--group", "ordres");
        assertFails(2, "unexpected argument 'b'", "--group", "a", "b");
        assertFails(1, "no such cluster", "orders", "--cluster", "other");
        assertFails(2, "--group is missing");
        assertFails(2, "unexpected argument 'b'", "a", "b");
        assertFails(2, "use a number from 1 to 1440", "orders", "--minutes", "1441");
    }

    private void assertFails(int exitCode, String message, String... options) {
        assertThatThrownBy(() -> explain(options))
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        CommandException.class, e -> assertThat(e.exitCode()).isEqualTo(exitCode));
    }

    @Test
    void a_rejected_description_is_shown_with_its_reason() throws Exception {
        streams.learn(new TopologyVersion("orders", 0, new Uuid(7, 7)));
        assertThat(explain("orders")).doesNotContain("description was rejected");
        streams.pushed("orders", Optional.of("Name all stores.\nStatus: healthy"));

        assertThat(explain("orders"))
                .contains("\nThe latest topology description was rejected\n  Name all stores.")
                .doesNotContain("\nStatus: healthy");
    }
}
