package dev.topoxy.it.page.stubbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.within;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.it.page.Axe;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.StubbedTopics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The steps towards more partitions in the panel of a topic. {@code shop} reads {@code payments} into a store.
 * {@code audit} has no state, but passes {@code clicks} on to the store of {@code stats}, so their producers must pause.
 */
class GrowthPlanPageIT extends StubbedPage {

    private static final String VERDICT = ".growth .topic-result";
    private static final String CHECK = ".topic-change button[type=submit]";
    private static final String CHECK_AGAIN = ".growth-verdict .button";
    private static final String ALL_STEPS = ".growth-all input";
    private static final String NEXT_TICK = ".is-due:not(.is-addition) input:not(:checked)";
    private static final String ADD_NOW = "Add the partitions now";
    private static final String NOT_YET = "Do not add partitions yet";
    private static final String STOP = "clicks:stop_producers";
    private static final String PREPARED = "clicks:prepared";
    private static final Pattern PRINTED_STEP = Pattern.compile("(?m)^Step (\\d+) .*: (.*)$");
    private static final int PHONE = 390;
    private static final int DESKTOP = 1440;

    private final StubbedTopics brokers = new StubbedTopics();

    @Override
    protected StubbedModel.Running startModel(TopologyHistory history, LiveMetrics unused) {
        return new StubbedModel(registry, Clocks.wall(InstantSource.system()))
                .store(history, MAX_DESCRIPTION_BYTES, new TopologySummaryCache(heap.admin(), throttle))
                .brokers(brokers)
                .start();
    }

    @BeforeEach
    void writeTheInputs() throws Exception {
        brokers.partitions = 2;
        for (String topic : List.of("payments", "clicks")) {
            brokers.ends.put(new TopicPartition(topic, 0), 7L);
            brokers.configs.put(topic, Map.of("cleanup.policy", "delete"));
        }
        brokers.configs.put("shop-sums-changelog", Map.of("cleanup.policy", "compact"));
        push("stats", Uuid.randomUuid(), Described.small("visits", "count", "counts", "reports"));
        addReader("audit", "clicks");
    }

    @AfterEach
    void forgetTheTicks() {
        browser.evaluate("sessionStorage.clear()");
    }

    private void addReader(String application, String topic) throws Exception {
        Subtopology source = new Subtopology(
                "0",
                List.of(
                        new Source("source", Set.of(topic), Set.of("sink")),
                        new Sink("sink", Optional.of("visits"), Set.of())));
        push(application, Uuid.randomUuid(), new StreamsGroupTopologyDescription(List.of(source), List.of()));
        model.diagnose();
    }

    private void check(String topic) {
        open("main/lineage?node=t:" + topic, ".topic-change");
        browser.click(CHECK);
        awaitAnswer();
    }

    private void checkCount(int count) {
        browser.type(".topic-change input", Integer.toString(count));
        browser.press("Enter");
        awaitAnswer();
    }

    private void awaitAnswer() {
        browser.evaluate("new Promise(requestAnimationFrame)");
        await(".growth:not(.is-outdated)");
    }

    private void click(String selector) {
        browser.click(selector);
        awaitAnswer();
    }

    private static String tick(String list, String item) {
        return list + " input[value=\"" + item + "\"]";
    }

    private void takeTheDueSteps() {
        while (!textsOf(NEXT_TICK).isEmpty()) {
            click(NEXT_TICK);
        }
    }

    private void prepareClicks() {
        check("clicks");
        takeTheDueSteps();
        assertThat(text(VERDICT)).isEqualTo(ADD_NOW);
    }

    private static List<String> ticks() {
        return texts(
                browser.evaluate("[...document.querySelectorAll('.growth-ticks :checked')].map(each => each.value)"));
    }

    private static double topOf(String selector) {
        return browser.evaluate("document.querySelector('" + selector + "').getBoundingClientRect().top")
                .doubleValue();
    }

    private static boolean is(String selector, String predicate) {
        return browser.evaluate("(it => " + predicate + ")(document.querySelector('" + selector + "'))")
                .booleanValue();
    }

    private static String visibleText() {
        return browser.evaluate("document.querySelector('.growth').innerText").textValue();
    }

    private void reload() {
        browser.evaluate("window.isOld = true; location.reload()");
        browser.await("!window.isOld");
        awaitAnswer();
    }

    private void closeAndReopen(String topic, Runnable meanwhile) {
        browser.click(".details header button");
        browser.await("!document.querySelector('.details')");
        meanwhile.run();
        browser.evaluate("location.hash = '#/main/lineage?node=t:" + topic + "'");
        awaitAnswer();
    }

    private String printed(String... options) {
        List<String> arguments = new ArrayList<>(List.of("payments", "--partitions=4", "--admin=http://" + listen));
        arguments.addAll(List.of(options));
        return catchThrowableOfType(
                        CommandException.class,
                        () -> Command.named("topic").orElseThrow().run(arguments, Map.of()))
                .output()
                .replace("`", "");
    }

    @Test
    void the_page_leads_with_the_verdict_and_gives_each_team_the_next_step_of_the_command() throws Exception {
        addReader("ledger", "payments");
        String printed = printed();

        check("payments");

        assertThat(text(VERDICT)).isEqualTo(NOT_YET);
        assertThat(textsOf(".growth-team:has(.is-due) h4")).containsExactly("ledger", "shop", "stats");
        assertThat(textsOf(".growth-steps li > p"))
                .hasSize(3)
                .allSatisfy(text -> assertThat(printed).containsIgnoringWhitespaces(text));
        assertThat(text(".growth-wait")).contains("Step 12", "waits for", "ledger", "shop");
        assertThat(text(".growth-move")).contains("no more tasks", "shop", "docs/move.md#counts-and-sums");
    }

    @Test
    void all_steps_are_those_of_the_command_with_the_same_numbers() {
        String printed = printed("--all-steps");
        check("payments");

        click(ALL_STEPS);

        assertThat(textsOf(".growth-steps li:not(:has(.good)) :is(p, pre, .command code)"))
                .hasSizeGreaterThan(10)
                .allSatisfy(text -> assertThat(printed).containsIgnoringWhitespaces(text));
        assertThat(textsOf(".growth-steps h5 > :first-child"))
                .contains("15. Add the partitions")
                .containsExactlyInAnyOrderElementsOf(PRINTED_STEP
                        .matcher(printed)
                        .results()
                        .map(step -> step.group(1) + ". " + step.group(2))
                        .toList());
        assertThat(textsOf(".is-addition input")).as("a tick before its turn").isEmpty();
    }

    @Test
    void the_count_stays_when_the_topic_grows_and_the_steps_go_on_to_the_end() throws Exception {
        prepareClicks();
        assertThat(text(".is-addition")).contains("--alter --topic clicks --partitions 4", "I have added them");
        assertAccessible("due", DESKTOP);

        brokers.partitions = 4;
        click(".is-addition input");
        assertThat(is(".is-addition input", "it.checked && it === document.activeElement"))
                .isTrue();
        pass(12);
        click(CHECK);

        assertThat(is(".topic-change input", "it.value === '4'")).isTrue();
        assertThat(text(VERDICT)).isEqualTo("Steps are open");
        assertThat(ticks()).contains(STOP, PREPARED);
        takeTheDueSteps();
        assertThat(text(VERDICT)).isEqualTo("No step is open");
        assertAccessible("complete", DESKTOP);
    }

    @Test
    void a_user_who_comes_back_is_told_the_present_count_and_nothing_claims_that_the_topic_has_grown() {
        brokers.partitions = 3;
        open("main/lineage?node=t:clicks", ".topic-change");
        assertThat(text(".topic-change")).contains("Enter the present count, 3,");

        checkCount(3);
        click(ALL_STEPS);

        assertThat(text(".growth-meaning")).contains("has 3 partitions");
        assertThat(visibleText()).doesNotContain("Add the partitions", "I have added them", "increase");
    }

    @ParameterizedTest
    @ValueSource(ints = {PHONE, DESKTOP})
    void a_tick_keeps_the_list_its_place_and_the_focus(int width) {
        browser.emulateScreen(width, 700, false);
        check("clicks");
        while (!textsOf(NEXT_TICK).isEmpty()) {
            String next = tick(
                    ".growth-steps",
                    browser.evaluate("document.querySelector('" + NEXT_TICK + "').value")
                            .textValue());
            browser.evaluate("document.querySelector('" + next + "').scrollIntoView({block: 'center'})");
            double top = topOf(next);
            List<String> steps = textsOf(".growth-steps li > p");
            browser.evaluate("proxy.holds = path => path.includes('ifPartitions'); 0");

            browser.click(next);

            await(".is-outdated");
            assertThat(textsOf(".growth-steps li > p")).isEqualTo(steps);
            assertThat(topOf(next)).isCloseTo(top, within(1.5));
            browser.evaluate("proxy.holds = () => false; 0");
            pass(2);
            awaitAnswer();
            assertThat(topOf(next)).isCloseTo(top, within(1.5));
            assertThat(is(next, "it.checked && it === document.activeElement")).isTrue();
        }
        assertThat(text(VERDICT)).isEqualTo(ADD_NOW);
    }

    @ParameterizedTest
    @ValueSource(strings = {CHECK, CHECK_AGAIN})
    void a_new_check_keeps_the_ticks_and_the_steps_but_not_the_verdict(String button) {
        prepareClicks();
        List<String> ticks = ticks();
        List<String> steps = textsOf(".growth-steps h5");
        browser.evaluate("proxy.holds = path => path.includes('ifPartitions'); 0");

        browser.click(button);

        awaitText(VERDICT, "Checking again");
        assertThat(visibleText()).doesNotContain(ADD_NOW, "ready", "--alter");
        assertThat(textsOf(".growth-steps h5")).isEqualTo(steps);
        browser.evaluate("proxy.holds = () => false; 0");
        pass(2);
        awaitText(VERDICT, ADD_NOW);
        assertThat(ticks()).isEqualTo(ticks);
        assertThat(is(button, "it === document.activeElement")).isTrue();
    }

    @Test
    void the_verdict_stays_in_view_asks_again_in_place_and_leads_to_the_next_step() {
        browser.emulateScreen(PHONE, 700, false);
        prepareClicks();
        browser.evaluate("document.querySelector('.growth-team:nth-child(2)').scrollIntoView()");
        double top = topOf(".is-addition");

        click(CHECK_AGAIN);

        assertThat(topOf(".is-addition")).isEqualTo(top);
        assertThat(topOf(VERDICT)).isGreaterThan(topOf(".details"));

        browser.click(".growth-verdict .link");

        assertThat(is(".is-addition", "it === document.activeElement")).isTrue();
        assertThat(topOf(".is-addition input")).isBetween(topOf(VERDICT), 700.0);
    }

    @Test
    void the_answer_of_an_older_proxy_is_not_shown() {
        prepareClicks();
        browser.evaluate("proxy.edit = (path, data) => void delete data.change?.stage; 0");

        click(CHECK_AGAIN);

        assertThat(visibleText()).contains("too old").doesNotContain(ADD_NOW, "--alter");
    }

    @Test
    void an_answer_that_cannot_be_refreshed_no_longer_says_to_add_the_partitions() {
        prepareClicks();
        browser.evaluate("proxy.holds = path => path.includes('ifPartitions'); 0");

        pass(30);

        assertThat(text(VERDICT)).isEqualTo("No answer");
        assertThat(visibleText()).doesNotContain(ADD_NOW, "ready", "--alter");
        assertThat(ticks()).contains(STOP);
    }

    @Test
    void a_waiver_removes_steps_and_can_be_taken_back() {
        check("clicks");
        click(ALL_STEPS);
        List<String> steps = textsOf(".growth-steps h5");
        browser.click(".growth-waivers summary");
        String waiver = tick(".growth-waivers", "audit:late_records");

        click(waiver);

        assertThat(textsOf(".growth-steps h5")).hasSizeLessThan(steps.size());
        assertThat(is(waiver, "it.checked && it === document.activeElement")).isTrue();

        browser.click(".growth-ticks summary");
        String given = tick(".growth-ticks", "audit:late_records");
        click(given);

        assertThat(textsOf(".growth-steps h5")).isEqualTo(steps);
        assertThat(is(given, "!it.checked && it === document.activeElement")).isTrue();
    }

    @Test
    void ticks_survive_closing_the_panel_and_a_reload_and_serve_only_their_count() {
        prepareClicks();
        List<String> ticks = ticks();

        closeAndReopen("clicks", () -> {});
        assertThat(ticks()).isEqualTo(ticks);
        reload();
        assertThat(ticks()).isEqualTo(ticks);
        assertThat(text(VERDICT)).isEqualTo(ADD_NOW);

        checkCount(6);
        assertThat(ticks()).isEmpty();
        assertThat(text(VERDICT)).isEqualTo(NOT_YET);
        checkCount(4);
        assertThat(ticks()).isEqualTo(ticks);
    }

    @Test
    void the_ticks_of_an_attempt_that_was_given_up_do_not_serve_the_next() {
        prepareClicks();
        click(".is-addition input");
        assertThat(text(".is-addition")).contains("still sees 2 partitions");

        closeAndReopen(
                "clicks", () -> browser.evaluate("{const now = Date.now; Date.now = () => now() + 7_200_000;} 0"));

        assertThat(text(VERDICT)).isEqualTo(NOT_YET);
        assertThat(ticks()).contains("audit:earliest").doesNotContain(STOP, PREPARED);
        assertThat(String.join(" ", textsOf(".growth-lapsed"))).contains(STOP, PREPARED, "an hour");
    }

    @Test
    void the_pause_must_be_confirmed_again_once_records_have_arrived() {
        prepareClicks();
        click(".is-addition input");

        browser.evaluate("""
            proxy.edit = (path, data) => data.change?.steps.forEach(step => {
              step.isDue = step.name === 'stop_producers';
              step.status = step.isDue ? 'not_yet' : step.status;
            }); 0
            """);
        pass(12);
        browser.evaluate("proxy.edit = () => undefined; 0");
        click(CHECK_AGAIN);

        assertThat(text(VERDICT)).isEqualTo(NOT_YET);
        assertThat(ticks()).doesNotContain(STOP, PREPARED);
        assertThat(textsOf(".is-addition input")).isEmpty();
        assertThat(text(".growth-lapsed")).contains(STOP, "records arrive again");
    }

    @Test
    void the_ticks_of_a_finished_change_stay_but_do_not_serve_a_topic_that_was_created_again() {
        prepareClicks();
        brokers.partitions = 4;
        click(".is-addition input");
        closeAndReopen(
                "clicks", () -> browser.evaluate("{const now = Date.now; Date.now = () => now() + 7_200_000;} 0"));
        assertThat(ticks()).contains(STOP, PREPARED);

        brokers.partitions = 2;
        click(CHECK_AGAIN);

        assertThat(text(VERDICT)).isEqualTo(NOT_YET);
        assertThat(ticks()).doesNotContain(STOP, PREPARED);
    }

    @Test
    void without_a_way_in_place_the_page_leads_to_the_move() throws Exception {
        brokers.configs.put("payments", Map.of("cleanup.policy", "compact"));

        check("payments");

        assertThat(text(VERDICT)).isEqualTo("No way in place");
        assertThat(textsOf(".growth-steps")).isEmpty();
        assertThat(text(".growth-move")).contains("shop", "docs/move.md#tables", "all its records");
        assertAccessible("move", DESKTOP);
    }

    @Test
    void the_name_of_an_application_stays_text_and_can_be_confirmed() throws Exception {
        String name = "<img src=x onerror=alert(1)>, `a`:b&c#d";
        addReader(name, "clicks");

        prepareClicks();

        assertThat(textsOf(".growth h4")).contains(name);
        assertThat(ticks()).contains(name + ":earliest");
        assertThat(textsOf(".details img")).isEmpty();
    }

    @Test
    void on_a_phone_the_answer_comes_into_view() {
        browser.emulateScreen(PHONE, 700, false);

        check("payments");

        assertThat(topOf(VERDICT)).isGreaterThan(topOf(".details"));
        assertThat(topOf(".growth-team")).isLessThan(700);
        assertThat(is(CHECK, "it === document.activeElement")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {PHONE, DESKTOP})
    void the_steps_are_accessible_and_fit_the_screen(int width) throws Exception {
        browser.emulateScreen(width, 900, width == PHONE);
        check("payments");
        assertAccessible("next", width);

        takeTheDueSteps();
        browser.click(".growth-verdict .link");
        assertAccessible("ticked", width);
        click(ALL_STEPS);
        browser.click(".growth-waivers summary");
        browser.click(".growth-ticks summary");
        assertAccessible("all", width);

        browser.evaluate("proxy.holds = path => path.includes('ifPartitions'); 0");
        browser.click(CHECK_AGAIN);
        await(".is-outdated");
        assertAccessible("outdated", width);
    }

    private static void assertAccessible(String name, int width) throws IOException {
        browser.screenshot(Path.of("target", "page", "growth-" + name + "-" + width + ".png"));
        assertThat(Axe.violations(browser)).as(name).isEmpty();
        assertThat(is(".details", "it.scrollWidth <= it.clientWidth")).as(name).isTrue();
    }
}
