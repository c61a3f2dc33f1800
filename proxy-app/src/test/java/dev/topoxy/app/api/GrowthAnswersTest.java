package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.judge.impact.Step;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.testkit.StubbedTopics;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.TopologyDescription;
import org.apache.kafka.streams.kstream.Materialized;
import org.junit.jupiter.api.Test;

/** Follows the text of {@code topoxy topic --partitions} from the first answer to the last, with brokers that are stubs. */
class GrowthAnswersTest extends AbstractApiTest {

    private static final Path GUIDE = Path.of("..", "docs", "partitions.md");
    private static final Pattern DUE_STEP = Pattern.compile("(?m)^(.+), step (\\d+): ");

    private final Map<String, Integer> sizes = new HashMap<>(Map.of("orders", 3));
    private final Set<String> readers = new HashSet<>();
    private int versions;

    private final StubbedTopics brokers = new StubbedTopics() {
        @Override
        public Answers<String, Integer> partitionCounts(Set<String> topics) {
            return forEach(topics, topic -> sizes.getOrDefault(topic, 0));
        }

        @Override
        public Answers<TopicPartition, Long> offsets(Set<TopicPartition> partitions, Bound bound) {
            return forEach(partitions, each -> bound == Bound.START || each.partition() >= 3 ? 0L : 10L);
        }

        @Override
        public Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> commits(
                Map<String, Set<TopicPartition>> partitions) {
            return forEach(
                    partitions.keySet(),
                    group -> partitions.getOrDefault(group, Set.of()).stream()
                            .filter(any -> readers.contains(group))
                            .collect(Collectors.toMap(
                                    each -> each,
                                    each -> Optional.of(new OffsetAndMetadata(each.partition() >= 3 ? 0 : 10)))));
        }

        private static <K, V> Answers<K, V> forEach(Set<K> keys, Function<K, V> value) {
            return new Answers<>(keys.stream().collect(Collectors.toMap(key -> key, value)), Map.of());
        }
    };

    private record Answer(int exitCode, String text) {}

    @Override
    protected StubbedModel stubs(TopologyHistory history, LiveMetrics metrics) {
        return super.stubs(history, metrics).brokers(brokers);
    }

    @Test
    void a_stateless_application_needs_one_confirmation() throws Exception {
        deploy("filter", builder -> builder.stream("orders").to("large-orders"));

        List<Answer> answers = follow();

        assertThat(answers).extracting(Answer::exitCode).containsExactly(1, 0, 0);
    }

    @Test
    void the_guide_shows_the_real_answers_for_an_application_with_a_store() throws Exception {
        deployCount("billing", "orders");

        String transcript = follow().stream()
                .map(Answer::text)
                .collect(Collectors.joining())
                .replace(" --admin http://" + listen, "");

        List<String> shown = Pattern.compile("(?s)```text\n(.*?)```")
                .matcher(Files.readString(GUIDE))
                .results()
                .flatMap(block -> block.group(1).lines())
                .filter(line -> !line.isEmpty())
                .toList();
        assertThat(shown)
                .isNotEmpty()
                .allSatisfy(line -> assertThat(transcript).containsSubsequence(line.split("…", -1)));
    }

    @Test
    void the_guide_has_each_step_under_its_number() throws Exception {
        assertThat(Files.readString(GUIDE))
                .containsSubsequence(List.of(Step.values()).stream()
                        .map(step -> "| " + step.number() + " | " + step.title() + " |")
                        .toList());
    }

    @Test
    void two_applications_and_a_consumer_take_their_steps_side_by_side() throws Exception {
        deployCount("billing", "orders");
        deployCount("fraud", "orders");
        readers.add("archive");
        brokers.groups.add("archive");

        List<Answer> answers = follow();

        assertThat(dueSteps(answers.get(0)))
                .extracting(step -> step.group(1))
                .containsExactly("archive", "billing", "fraud");
    }

    @Test
    void nothing_says_that_a_topic_has_grown_if_it_never_has() throws Exception {
        deploy("filter", builder -> builder.stream("orders").to("large-orders"));

        assertThat(ask("orders --partitions 3 --all-steps").text)
                .startsWith("orders has 3 partitions")
                .doesNotContain(Step.ADD_PARTITIONS.title());
    }

    @Test
    void the_answer_of_an_older_proxy_is_refused() throws Exception {
        byte[] answer = """
                {"topic": "orders", "uses": [], "change": {"result": "safe", "impacts": [], "steps": [], "obstacles": []}}
                """.getBytes(StandardCharsets.UTF_8);
        HttpServer old = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        old.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        old.start();
        try {
            String proxy = " --cluster main --admin http://127.0.0.1:"
                    + old.getAddress().getPort();

            assertThat(ask("orders --partitions 6" + proxy)).isEqualTo(new Answer(1, ""));
            assertThat(ask("orders --partitions 6 --format json" + proxy)).isEqualTo(new Answer(1, ""));
            assertThat(ask("orders --delete" + proxy).exitCode).isZero();
        } finally {
            old.stop(0);
        }
    }

    @Test
    void state_further_downstream_is_asked_about_and_other_applications_are_not() throws Exception {
        deploy("filter", builder -> builder.stream("orders").to("large"));
        deployCount("totals", "large");
        deployCount("report", "totals-out");
        deployCount("bystander", "other");

        assertThat(json("/api/v1/clusters/main/topics/orders?ifPartitions=6").at("/change/steps"))
                .filteredOn(step -> step.path("name").asText().equals("check_order"))
                .extracting(step -> step.path("confirmation").asText())
                .containsExactly("report:out_of_order", "totals:out_of_order");
        assertThat(ask("orders --partitions 6 --all-steps").text).contains("Stop the producers", "filter:late_records");
    }

    @Test
    void a_topic_that_an_application_writes_for_itself_does_not_make_it_its_own_downstream() throws Exception {
        deployCount("billing", "billing-orders-by-key");

        assertThat(ask("orders --partitions 6 --all-steps").text).doesNotContain("out_of_order");
    }

    @Test
    void without_a_way_in_place_the_answer_names_the_case_of_the_move() throws Exception {
        deployCount("billing", "orders");
        brokers.configs.put("billing-counts-changelog", Map.of("cleanup.policy", "compact,delete"));

        Answer answer = ask("orders --partitions 6");

        assertThat(answer.exitCode).isEqualTo(4);
        assertThat(answer.text.replace('\n', ' '))
                .startsWith("There is no safe way")
                .contains("docs/move.md#windows-and-joins", "still has all its records")
                .doesNotContain("$ ");
    }

    /** Takes all due steps, and runs the last line of each answer, until there is none. */
    private List<Answer> follow() throws Exception {
        List<Answer> answers = new ArrayList<>();
        Set<String> taken = new HashSet<>();
        for (String arguments = "orders --partitions 6"; ; ) {
            Answer answer = ask(arguments);
            answers.add(answer);
            List<String> lines = answer.text.lines().toList();
            assertThat(lines).as(answer.text).hasSizeLessThanOrEqualTo(30);

            if (dueSteps(answer).isEmpty()) {
                assertThat(answer.exitCode).as(answer.text).isZero();
                return answers;
            }
            for (MatchResult due : dueSteps(answer)) {
                Step step = List.of(Step.values()).get(Integer.parseInt(due.group(2)) - 1);
                assertThat(taken.add(due.group()))
                        .as("asked twice: %s", answer.text)
                        .isTrue();
                assertThat(answer.exitCode == 0).as(answer.text).isEqualTo(step == Step.ADD_PARTITIONS);
                take(step, due.group(1), answer.text);
            }
            assertThat(lines.get(lines.size() - 1)).startsWith("  $ topoxy topic ");
            arguments = lines.get(lines.size() - 1).substring("  $ topoxy topic ".length());
        }
    }

    private void take(Step step, String team, String text) throws Exception {
        String copy = team + "-orders-by-key";
        switch (step) {
            case CREATE_TOPIC -> sizes.put(copy, 3);
            case ALLOW_DEPLOYMENT -> allowedChanges = TopologyChanges.ALLOW_SAFE;
            case DEPLOY -> deployCount(team, copy);
            case RESTORE_REVIEW -> allowedChanges = TopologyChanges.REJECT;
            case ADD_PARTITIONS -> sizes.put("orders", 6);
            default -> assertThat(text).contains("--confirm");
        }
    }

    private static List<MatchResult> dueSteps(Answer answer) {
        return DUE_STEP.matcher(answer.text).results().toList();
    }

    private void deployCount(String application, String input) throws Exception {
        sizes.put(application + "-counts-changelog", 3);
        brokers.configs.put(application + "-counts-changelog", Map.of("cleanup.policy", "compact"));
        sizes.putIfAbsent(input, 3);
        deploy(application, builder -> {
            builder.stream(input)
                    .groupByKey()
                    .count(Materialized.as("counts"))
                    .toStream()
                    .to(application + "-out");
            if (input.endsWith("-by-key")) {
                builder.stream("orders").to(input);
            }
        });
    }

    private void deploy(String application, Consumer<StreamsBuilder> logic) throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        logic.accept(builder);
        TopologyDescription topology = builder.build().describe();
        push(application, new Uuid(1, ++versions), Described.pushed(topology));
        brokers.groups.add(application);
        if (topology.toString().contains("[orders]")) {
            readers.add(application);
        }
    }

    private Answer ask(String arguments) {
        String all = arguments.contains("--admin") ? arguments : arguments + " --admin http://" + listen;
        try {
            return new Answer(0, Command.named("topic").orElseThrow().run(List.of(all.split(" ", -1)), Map.of()));
        } catch (CommandException e) {
            return new Answer(e.exitCode(), e.output());
        }
    }
}
