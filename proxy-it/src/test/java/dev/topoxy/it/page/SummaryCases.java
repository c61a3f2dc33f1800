package dev.topoxy.it.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Browser;
import java.io.IOException;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The first view of an application, and its timeline. */
abstract class SummaryCases extends PageCases {

    SummaryCases(Browser browser, RunningShop shop) {
        super(browser, shop);
    }

    @Test
    void an_application_opens_with_its_topics_partitions_and_stores() {
        open(application("shop", ""));
        awaitText(".topics", "payments");
        awaitText(".topics .partition .owner a", "shop-");
        awaitText(".glance", "geo-store");
        browser.await("document.querySelector('.lag-chart .line')");
        assertThat(text(".glance")).doesNotContainPattern("\\d ?[kM]? keys");
        assertQuiet();
    }

    @Test
    void an_alarming_state_has_the_colour_of_the_problem_beside_it() {
        open("");

        assertThat(classesOfState("{of: 'behind', severity: 'critical'}")).isEqualTo("chip state critical");
        assertThat(classesOfState("{of: 'behind', severity: ''}")).isEqualTo("chip state warning");
        assertThat(classesOfState("{of: 'restoring', severity: 'critical'}")).isEqualTo("chip state restoring");
    }

    private String classesOfState(String properties) {
        return browser.evaluate("import(location.origin + '/components/state.js').then(({State}) => State(" + properties
                        + ")[1].props.class)")
                .textValue();
    }

    @Test
    void partitions_are_hidden_and_shown_with_the_keyboard() {
        open(application("ledger", ""));
        awaitCount(4, ".topics .partition");
        browser.evaluate("document.querySelector('.topics button').focus()");
        browser.press("Enter");
        browser.await("document.activeElement.ariaExpanded === 'false' && !document.querySelector('.partition')");
        browser.press("Enter");
        awaitCount(4, ".topics .partition");
        assertQuiet();
    }

    @Test
    void an_application_without_metrics_says_once_why_and_has_no_empty_columns() {
        open(application("ledger", ""));
        awaitText(".no-metrics", "No live metrics");
        assertThat(count(".no-metrics")).isOne();

        open(application("ledger", "/members"));
        awaitText(".instances", "Active tasks");
        assertThat(text(".instances")).doesNotContain("Busy", "not reported");
        assertQuiet();
    }

    @Test
    void a_plain_consumer_has_lag_and_owners_but_no_topology() throws IOException {
        open(application("mailer", ""));
        awaitCount(4, ".topics .partition .lag");
        awaitText(".topics .partition .owner", "mailer-0");
        assertThat(text(".tabs")).isEqualTo("SummaryTimelineMembers");
        browser.screenshot(PICTURES.resolve("consumer.png"));
        assertQuiet();
    }

    @Test
    void a_stopped_application_shows_its_problem_and_the_waiting_records() throws IOException {
        open(application("archiver", ""));
        Awaitility.await()
                .atMost(Duration.ofMinutes(3))
                .until(() -> text(".leading h2").startsWith("Stopped"));
        awaitText(".topics .partition .owner", "none");
        assertThat(text(".topics .topic .lag")).matches("[1-9][\\d,]*");
        awaitText(".topics .partition .state", "unattended");
        browser.screenshot(PICTURES.resolve("stopped.png"));

        browser.click(".glance header a");
        awaitText(".days", "Open");
        assertThat(text(".days")).containsSubsequence("Stopped", "joined").contains("left");
        browser.await("document.querySelector('.lag-chart .band')");
        browser.screenshot(PICTURES.resolve("stopped-timeline.png"));

        open(application("archiver", ""));
        awaitCount(1, ".leading .manual-link");
        browser.click(".leading .manual-link");

        awaitText(".manual .selected", "Records are waiting, and no instance is running");
        assertQuiet();
    }

    @Test
    void the_leading_problem_comes_with_its_command_and_before_its_effects() {
        open("");
        String properties = """
            {cluster: 'prod-eu', app: {application: 'shop', time: '2026-01-01T00:10:00Z', problems: [
              ['Denied', false, 'kafka-acls.sh --add'], ['Lost', false], ['Stopped', true],
            ].map(([title, effect, command]) => ({
              kind: title, severity: 'critical', title, text: 'Why.', effect, command, since: '2026-01-01T00:09:00Z'}))}}
            """;
        assertThat(rendered("components/diagnosis.js", "Diagnosis", properties))
                .containsSubsequence(
                        "Denied", "kafka-acls.sh --add", "Copy command", "Effects", "Stopped", "Also", "Lost");
        assertQuiet();
    }

    @Test
    void an_alarm_offers_the_lines_that_declare_it_normal_and_an_ignored_one_stays_visible() {
        open("");
        String properties = """
            {cluster: 'prod-eu', app: {application: 'shop', status: 'healthy', time: '2026-01-01T00:10:00Z',
              problems: [%s].map(title => ({kind: 'stopped', severity: 'critical', title, text: 'Why.',
                since: '2026-01-01T00:09:00Z', ifIntended: 'normal: <b>'})),
              ignoredProblems: [{kind: 'throttled', title: 'Throttled', since: '2026-01-01T00:09:00Z'}]}}
            """;

        assertThat(rendered("components/diagnosis.js", "Diagnosis", properties.formatted("'Stopped'")))
                .containsSubsequence(
                        "Stopped", "Is this intended?", "normal: <b>", "Copy lines", "Ignored", "Throttled");
        assertThat(rendered("components/diagnosis.js", "Diagnosis", properties.formatted("")))
                .containsSubsequence("Healthy", "Ignored", "Throttled", "declares this normal");
        assertThat(rendered(
                        "components/risks.js",
                        "Risks",
                        "{app: {ignoredRisks: [{kind: 'a', title: 'One copy', text: 'Why.'}]}}"))
                .containsSubsequence("Ignored by the configuration", "One copy");
        assertQuiet();
    }

    @Test
    void an_unknown_lag_has_its_time_and_an_estimate_has_its_mark() {
        open("");
        String properties = """
            {cluster: 'prod-eu', app: {application: 'shop', problems: [], members: [], taskStates: []}, topics: [
              {topic: 'a', kind: 'input', partitions: [],
                unknownPartitions: [{partition: 0, state: 'unattended', unknownSince: '2026-01-01T14:02:00'}]},
              {topic: 'b', kind: 'input', lag: 1200, estimates: ['lag'], partitions: [{partition: 0, lag: 1200}]}]}
            """;
        assertThat(rendered("components/topics.js", "Topics", properties))
                .containsSubsequence("Partition 0 unattendedunknown since 14:02", "Partition 0~about 1,200");
        String doubts = """
            {cluster: 'prod-eu', app: {application: 'shop', problems: [], members: [{member: 'm', instance: 'shop-0'}]},
              topics: [{topic: 'a', kind: 'input', lag: 9, partitions: [
                {partition: 0, lag: 9, lagMs: 5000, member: 'm', estimates: ['lagMs', 'member']}]}]}
            """;
        assertThat(rendered("components/topics.js", "Topics", doubts))
                .containsSubsequence("at least 5", "probably shop-0");
        assertThat(rendered(
                        "components/diagnosis.js",
                        "Diagnosis",
                        "{app: {status: 'unknown', whyUnknown: 'Cut off. Wait.', problems: []}}"))
                .isEqualTo("The status is unknownCut off. Wait.");
        assertQuiet();
    }

    @Test
    void the_timeline_is_filtered_with_the_keyboard() {
        open(application("shop", "/timeline"));
        awaitText(".days", "shop-1");
        awaitText(".days", "first saw version 1.");
        browser.evaluate("document.querySelector('.filters button:last-child').focus()");
        browser.press("Enter");
        browser.await(
                "location.hash.endsWith('/timeline?show=versions') && !document.querySelector('.events .joined')");
        assertThat(text(".days")).contains("first saw version 1.");
        assertQuiet();
    }
}
