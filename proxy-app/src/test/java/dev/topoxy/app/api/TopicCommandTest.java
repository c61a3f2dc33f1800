package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.monitor.report.command.TopicReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Tests the answers about a topic while the brokers cannot be asked. {@code TopicChangesIT} has real ones. */
class TopicCommandTest extends AbstractApiTest {

    @Test
    void a_live_changelog_has_a_user_who_would_lose_its_state() throws Exception {
        push("shop", new Uuid(1, 1), Described.small("in", "p", "per-key-count", "out"));

        assertThat(topic("shop-per-key-count-changelog")).contains("shop: changelog (described)");
        assertThatThrownBy(() -> topic("shop-per-key-count-changelog", "--delete"))
                .isInstanceOfSatisfying(CommandException.class, e -> {
                    assertThat(e.exitCode()).isEqualTo(4);
                    assertThat(e.output()).contains("shop: loses state", "per-key-count.");
                });
    }

    @Test
    void a_write_that_the_description_lacks_is_in_all_views() throws Exception {
        push("orders", new Uuid(1, 1), Described.small("payments", "p", "s", "described-out"));
        model.diagnose();
        String written = json("/api/v1/clusters/main/applications/orders")
                .get("topics")
                .valueStream()
                .filter(topic ->
                        topic.has("outPerSecond") && topic.get("kind").asText().equals("output"))
                .findFirst()
                .orElseThrow()
                .get("topic")
                .asText();

        JsonNode users = json("/api/v1/clusters/main/topics/" + written);

        assertThat(texts(users.get("writers"))).containsExactly("orders");
        assertThat(users.at("/uses/0/source").asText()).isEqualTo("observed");
        assertThat(texts(json("/api/v1/clusters/main/lineage").at("/applications/0/writes")))
                .containsExactlyInAnyOrder("described-out", written);
        assertThat(json("/api/v1/clusters/main/search?query=" + written).findValuesAsText("name"))
                .contains(written);
    }

    @Test
    void no_change_is_safe_while_something_may_be_missing() throws Exception {
        assertThat(topic("unheard-of"))
                .contains("can show no user", "What may be missing", "only knows its own clients");
        for (List<String> change : List.of(List.of("--delete"), List.of("--partitions", "9"))) {
            assertThatThrownBy(() -> topic("unheard-of", change.toArray(String[]::new)))
                    .isInstanceOfSatisfying(CommandException.class, e -> {
                        assertThat(e.exitCode()).isEqualTo(1);
                        assertThat(e.output()).contains("cannot tell");
                    });
        }
    }

    @Test
    void a_restricted_view_names_no_other_application_and_says_that_it_is_incomplete() throws Exception {
        push("mine", new Uuid(1, 1), Described.small("in", "p", "s", "between"));
        push("theirs", new Uuid(1, 2), Described.small("between", "p", "s", "out"));

        TopicReport report = new TopicReport(model.applications().restrictedTo("mine"::equals), "between");

        assertThat(report.uses()).containsOnlyKeys("mine");
        assertThat(report.gaps()).anyMatch(gap -> gap.contains("only covers the applications that you may view"));

        TopicReport hidden = new TopicReport(model.applications().restrictedTo("mine"::equals), "out");
        assertThat(hidden.uses()).isEmpty();
        assertThat(hidden.gaps()).anyMatch(gap -> gap.contains("Others may use the topic too"));
    }

    @Test
    void names_stay_text() throws Exception {
        push("$ evil\n\u001b[2J", new Uuid(1, 1), Described.small(HOSTILE, "p", "s", "out"));

        assertThat(topic(HOSTILE)).contains("evil").doesNotContain("\u001b", "\u202e", "\n  $");
    }

    @Test
    void only_one_valid_change_can_be_checked() throws Exception {
        for (String options : List.of(
                "--delete --partitions 3",
                "--partitions 0",
                "--partitions many",
                "--delete --confirm shop:earliest",
                "--partitions 3 --confirm shop:all")) {
            assertThatThrownBy(() -> topic("in", options.split(" ", -1)))
                    .isInstanceOfSatisfying(
                            CommandException.class,
                            e -> assertThat(e.isUsageError()).isTrue());
        }
        assertThat(get("/api/v1/clusters/main/topics/in?ifDeleted=no").statusCode())
                .isEqualTo(400);
        assertThat(get("/api/v1/clusters/main/topics/in?ifPartitions=3&confirm=all")
                        .statusCode())
                .isEqualTo(400);
    }

    private String topic(String name, String... options) throws CommandException {
        List<String> arguments = new ArrayList<>(List.of(name, "--admin", "http://" + listen));
        arguments.addAll(List.of(options));
        return Command.named("topic").orElseThrow().run(arguments, Map.of());
    }
}
