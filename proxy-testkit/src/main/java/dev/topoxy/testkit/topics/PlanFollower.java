package dev.topoxy.testkit.topics;

import static dev.topoxy.testkit.topics.TopicChangePlatform.askAboutGrowth;
import static dev.topoxy.testkit.topics.TopicChangePlatform.patiently;
import static dev.topoxy.testkit.topics.TopicChangePlatform.publish;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.testkit.harness.CommandResult;
import dev.topoxy.testkit.harness.Proxy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Plays a user who knows an application's code, and otherwise only does what {@code topoxy topic} prints: takes the first
 * open step, and asks again.
 */
public final class PlanFollower {

    private static final Pattern SETTING = Pattern.compile("([a-z.]+)=(\\w+)");
    private static final Pattern STORES = Pattern.compile("stores: \\[([^]]+)]");
    private static final Pattern PLAN = Pattern.compile("topoxy topic (\\S+) --partitions (\\d+)");

    /** Runs a line in a shell. */
    public interface Shell {
        void paste(String line) throws Exception;
    }

    private final Proxy proxy;
    private final Shell shell;
    private final ShapeApp app;
    private final Feed feed;
    private final List<String> confirmed = new ArrayList<>();

    /** The steps that were taken, but that Topoxy cannot see, or has not seen yet. */
    private final Set<String> taken = new HashSet<>();

    private final List<String> kinds = new ArrayList<>();
    private boolean areProducersStopped;

    public PlanFollower(Proxy proxy, Shell shell, ShapeApp app, Feed feed) {
        this.proxy = proxy;
        this.shell = shell;
        this.app = app;
        this.feed = feed;
    }

    public void confirm(String condition) {
        confirmed.add(app.id + ":" + condition);
    }

    /** Returns the kinds of the steps that were taken, in their order. */
    public List<String> kinds() {
        return kinds;
    }

    /** Follows the steps until all are done, and Topoxy exits with 0. */
    public void follow(String topic, int partitions) {
        patiently("all steps for " + topic)
                .atMost(Duration.ofMinutes(15))
                .pollInterval(Duration.ofSeconds(12))
                .untilAsserted(() -> {
                    assertThat(takeSteps(topic, partitions, ""))
                            .as("after %s", kinds)
                            .isEmpty();
                    CommandResult answer = askAboutGrowth(proxy, topic, partitions, confirmed, "text");
                    assertThat(answer.exitCode()).as(answer.output()).isZero();
                });
    }

    /** Takes steps up to one of the kind {@code end}. Returns the step for which the user must wait, if any. */
    private Optional<JsonNode> takeSteps(String topic, int partitions, String end) throws Exception {
        while (true) {
            CommandResult answer = askAboutGrowth(proxy, topic, partitions, confirmed, "json");
            assertThat(answer.json().at("/change/obstacles")).isEmpty();
            Optional<JsonNode> next = answer.json()
                    .at("/change/steps")
                    .valueStream()
                    .takeWhile(step -> !step.path("kind").asText().equals(end))
                    .filter(step -> !step.path("status").asText().equals("done") && !taken.contains(key(topic, step)))
                    .findFirst();
            if (next.isEmpty() || !take(topic, next.get(), end)) {
                return next;
            }
            System.out.println(app.id + " has taken the step " + next.get());
            kinds.add(next.get().path("kind").asText());
        }
    }

    private static String key(String topic, JsonNode step) {
        return topic + step.path("kind") + step.path("text") + step.path("code");
    }

    /** Returns false if the user can only wait for the step. */
    private boolean take(String topic, JsonNode step, String end) throws Exception {
        String text = step.path("text").asText();
        String code = step.path("code").valueStream().map(JsonNode::asText).collect(Collectors.joining(" "));
        String command = step.path("command").asText();
        switch (step.path("kind").asText()) {
            case "describe" -> {
                if (command.isEmpty() || !taken.add(app.topology().describe().toString())) {
                    return false;
                }
                publish(proxy, app);
                return true;
            }
            case "confirm" -> check(step.path("condition").asText(), text, code);
            case "create_topic" -> shell.paste(command);
            case "add_partitions" -> {
                shell.paste(command);
                if (!areProducersStopped) {
                    feed.restartProducerOf(List.of(app.id));
                }
            }
            // The proxies of the test allow all its applications from the start, so that no reload disturbs the others.
            case "allow_deployment" -> assertThat(code).contains("topology.changes.groups:", app.id + "\": allow");
            case "deploy" -> {
                if (code.isEmpty()) {
                    return false;
                }
                deploy(text, code);
            }
            case "prepare_merged_input" -> {
                Matcher plan = PLAN.matcher(command);
                assertThat(plan.matches()).as(command).isTrue();
                if (end.isEmpty()
                        && takeSteps(plan.group(1), Integer.parseInt(plan.group(2)), "add_partitions")
                                .isPresent()) {
                    return false;
                }
            }
            case "stop_producers" -> {
                feed.pause();
                areProducersStopped = true;
            }
            case "start_producers" -> {
                feed.restartProducerOf(List.of(app.id));
                feed.resume();
            }
            default -> {
                return false;
            }
        }
        taken.add(key(topic, step));
        return true;
    }

    /** Confirms a condition. If it does not hold yet, the step's code must make it true first. */
    private void check(String condition, String text, String code) throws IOException {
        if (!Conditions.holds(app, condition, text)) {
            deploy(text, code);
            assertThat(Conditions.holds(app, condition, text)).as(text).isTrue();
        }
        confirm(condition);
    }

    private static List<String> storesOf(ShapeApp app) {
        return STORES.matcher(app.topology().describe().toString())
                .results()
                .map(list -> list.group(1))
                .sorted()
                .toList();
    }

    private void deploy(String text, String code) throws IOException {
        app.stop();
        Matcher setting = SETTING.matcher(code);
        if (setting.matches()) {
            app.settings.put(setting.group(1), setting.group(2));
        } else {
            List<String> stores = storesOf(app);
            app.edits.add(code);
            assertThat(storesOf(app)).as("the stores after %s", code).isEqualTo(stores);
        }
        app.start();
        patiently("the new version of " + app.id).until(app::isRunning);
        if (text.contains("publish the new topology")) {
            taken.add(app.topology().describe().toString());
            publish(proxy, app);
        }
    }
}
