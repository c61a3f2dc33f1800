package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.testkit.ClientTopology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code check-topology} against a real admin server, with the history and the setting of a group. */
class CheckAgainstProxyTest extends AbstractApiTest {

    private record Result(int exitCode, String output) {}

    @TempDir
    Path directory;

    private int versions;

    /** Returns a topology that counts each input in a store with its name, after a repartition topic. */
    private static Topology counting(String... inputs) {
        StreamsBuilder builder = new StreamsBuilder();
        for (String input : inputs) {
            builder.stream(input).groupBy((key, value) -> value).count(Materialized.as(input));
        }
        return builder.build();
    }

    private void deploy(Topology topology) throws Exception {
        push("g", new Uuid(1, ++versions), ClientTopology.of("g", topology).description());
    }

    private Result check(Topology topology, String... options) throws IOException {
        Path file = Files.writeString(
                directory.resolve("topology.txt"), topology.describe().toString());
        List<String> arguments =
                new ArrayList<>(List.of("--admin", "http://" + listen, "--group", "g", "--topology", file.toString()));
        arguments.addAll(List.of(options));
        try {
            return new Result(0, Command.named("check-topology").orElseThrow().run(arguments, Map.of()));
        } catch (CommandException e) {
            return new Result(e.exitCode(), e.output() + e.getMessage());
        }
    }

    @Test
    void only_a_version_that_has_run_may_drop_what_the_running_one_has_added() throws Exception {
        allowedChanges = TopologyChanges.ALLOW_SAFE;
        deploy(counting("clicks"));
        deploy(counting("clicks", "views"));
        deploy(counting("clicks", "views", "likes"));

        Result rollback = check(counting("clicks"));
        assertThat(rollback.exitCode()).as(rollback.output()).isZero();
        assertThat(rollback.output()).contains("This is a rollback", "the proxy would let this version through.");
        assertThat(check(counting("views")).exitCode()).isEqualTo(4);
        assertThat(check(counting("clicks", "views", "likes")).output())
                .startsWith("The descriptions do not differ.")
                .doesNotContain("rollback");
    }

    @Test
    void a_rollback_is_recognized_if_an_application_topic_is_named_like_an_internal_one() throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("clicks").to("own-repartition");
        builder.stream("own-repartition").groupBy((key, value) -> value).count(Materialized.as("clicks"));
        Topology first = builder.build();
        deploy(first);
        deploy(counting("clicks"));

        assertThat(check(first).output()).contains("This is a rollback");
    }

    @Test
    void the_version_with_the_highest_number_has_run_too_after_an_earlier_one_has_returned() throws Exception {
        deploy(counting("clicks", "views"));
        deploy(counting("clicks"));
        deploy(counting("clicks", "views"));

        assertThat(check(counting("clicks")).output()).contains("This is a rollback");
    }

    @Test
    void a_store_that_returns_with_a_gap_fails_the_check_which_cannot_see_whether_its_changelog_is_empty()
            throws Exception {
        allowedChanges = TopologyChanges.ALLOW_SAFE;
        StreamsBuilder stateless = new StreamsBuilder();
        stateless.stream("clicks").foreach((key, value) -> {});
        deploy(counting("clicks"));
        deploy(stateless.build());

        Result again = check(counting("clicks"));

        assertThat(again.exitCode()).as(again.output()).isEqualTo(4);
        assertThat(again.output()).contains("clicks may come back with a gap").doesNotContain("the proxy would");
    }

    @Test
    void a_version_that_was_rejected_is_no_rollback() throws Exception {
        deploy(counting("clicks", "views"));
        reject("g", ClientTopology.of("g", counting("clicks")).description(), "It loses a store.");

        assertThat(check(counting("clicks")).exitCode()).isEqualTo(4);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            REJECT     | clicks       | 0 | true  | the broker would let this version through.
            REJECT     | clicks views | 0 | false | To deploy it, set topology.changes to allow-safe.
            REJECT     | views        | 4 | false | To deploy it, set topology.changes to allow.
            ALLOW_SAFE | clicks views | 0 | true  | the proxy would let this version through.
            ALLOW_SAFE | views        | 4 | false | the proxy would reject this version.
            ALLOW      | views        | 4 | true  | the proxy would let this version through despite the loss.
            """)
    void the_report_says_what_the_setting_of_the_group_would_do(
            TopologyChanges setting, String inputs, int exitCode, boolean accepted, String sentence) throws Exception {
        allowedChanges = setting;
        deploy(counting("clicks"));
        Topology next = counting(inputs.split(" ", -1));

        Result result = check(next);
        assertThat(result.output()).contains(sentence);
        assertThat(result.exitCode()).isEqualTo(exitCode);
        JsonNode json = MAPPER.readTree(
                check(next, "--format", "json", "--fail-on", "never").output());
        assertThat(json.get("accepted").booleanValue()).isEqualTo(accepted);
        assertThat(json.get("topologyChanges")).isEqualTo(json(groupPath("g")).get("topologyChanges"));
        assertThat(json.has("cause")).isEqualTo(exitCode == 4);
    }

    @Test
    void a_new_store_that_the_broker_would_reject_is_something_to_do() throws Exception {
        StreamsBuilder stateless = new StreamsBuilder();
        stateless.stream("clicks");
        StreamsBuilder stateful = new StreamsBuilder();
        stateful.stream("clicks").groupByKey().count();
        deploy(stateless.build());

        Result result = check(stateful.build(), "--fail-on", "warning");
        assertThat(result.output()).contains("TO DO: The broker will reject this version. Its changelog topics change");
        assertThat(result.exitCode()).isEqualTo(4);
    }

    @Test
    void a_pattern_that_matches_the_running_input_loses_nothing_but_cannot_be_deployed_yet() throws Exception {
        allowedChanges = TopologyChanges.ALLOW_SAFE;
        deploy(new Topology().addSource("in", "clicks"));

        Result result = check(new Topology().addSource("in", Pattern.compile("clicks.*")));
        assertThat(result.output()).contains("TO DO: A source subscribes to a pattern");
        assertThat(result.exitCode()).isZero();
    }
}
