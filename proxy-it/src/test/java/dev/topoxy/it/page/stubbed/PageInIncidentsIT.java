package dev.topoxy.it.page.stubbed;

import static dev.topoxy.app.testkit.RequestContexts.ANONYMOUS_PUSH;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.topology.diff.Rejection;
import dev.topoxy.filters.topology.diff.TopologyDiff;
import dev.topoxy.it.page.ShopTopologies;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The page during a deployment, in an outage of the brokers, and after a restart of the proxy. */
class PageInIncidentsIT extends StubbedPage {

    private static final String MEMBER = """
        members: [{member: 'm1', instance: 'shop-0', thread: 1, memberState: 'running',
          active: ['0_0'], standby: [], warmup: []}]\
        """;

    private static final String UNKNOWN_LAG = """
        lag: undefined, lagUnknown: {since: '2026-12-17T03:11:00Z', reason: 'The brokers do not answer.'}\
        """;

    private static final String OUTAGE = MEMBER + "," + UNKNOWN_LAG + """
        , topics: [{topic: 'shop-by-country-repartition', kind: 'internal', partitions: [],
          unknownPartitions: [0, 1].map(partition =>
            ({partition, member: 'm1', state: 'unattended', unknownSince: '2026-12-17T03:11:00Z'}))}],
        threads: ['unknown', 'waiting_for_broker'].map(activity => ({instance: 'shop-0', thread: 'StreamThread-1',
          spans: [{from: '2026-12-17T03:11:00Z', to: '2026-12-17T03:12:40Z', activity}]}))
        """;

    /** Opens a view of the application {@code shop}, whose document gets the given JavaScript properties. */
    private void openWith(String properties, String tab, String selector) {
        open("main", ".application-table");
        browser.evaluate("""
            proxy.edit = (path, data) => data.members && {...data, %s};
            location.hash = '#/%s';
            """.formatted(properties, SHOP + tab));
        await(selector);
    }

    private static double edge(String selector, String side) {
        return browser.evaluate("document.querySelector(`%s`).getBoundingClientRect().%s".formatted(selector, side))
                .doubleValue();
    }

    private static List<String> brokenWords() {
        return texts(browser.evaluate("""
            [...document.querySelectorAll('main *')].flatMap(element => [...element.childNodes])
              .filter(node => node.nodeType === Node.TEXT_NODE)
              .flatMap(node => [...node.data.matchAll(/\\w+/g)].filter(({0: word, index}) => {
                const range = new Range();
                range.setStart(node, index);
                range.setEnd(node, index + word.length);
                return range.getClientRects().length > 1;
              }).map(([word]) => word))
            """));
    }

    @ParameterizedTest
    @CsvSource({"false, '', .topics", "true, '', .topics", "true, /members, .activity"})
    void on_a_phone_tables_fit_without_breaking_words(boolean inOutage, String tab, String table) throws IOException {
        browser.emulateScreen(390, 1400, false);
        openWith(inOutage ? OUTAGE : MEMBER, tab, table);
        browser.screenshot(Path.of("target", "page", "phone" + table + (inOutage ? "-outage" : "") + ".png"));

        assertThat(brokenWords()).isEmpty();
        assertThat(edge(table + " tbody", "right")).isLessThanOrEqualTo(edge(".card:has(tbody)", "right"));
    }

    @Test
    void the_lineage_calls_a_lag_unknown_as_the_other_views_do() {
        open("main/lineage", ".drawing .application");
        browser.evaluate("""
            proxy.edit = (path, data) => data.counts && {...data, applications: data.applications.map(app => ({...app, %s}))}; 0
            """.formatted(UNKNOWN_LAG));

        pass(2);

        awaitText(".drawing .application", "lag unknown");
    }

    @ParameterizedTest
    @CsvSource({"1280", "390"})
    void an_incident_has_its_first_cause_and_below_it_what_has_changed(int width) throws IOException {
        browser.emulateScreen(width, 1400, false);
        open("main", ".application-table");
        browser.evaluate("""
            proxy.edit = (path, data) => data.events && {...data, events: [
              {type: 'problem', kind: 'falling_behind', severity: 'critical', state: 'ended', count: 1, instances: [],
                time: '2026-12-17T03:00:00Z', writtenAt: '2026-12-17T03:01:00Z', last: '2026-12-17T03:11:00Z',
                title: 'orders is falling behind',
                text: '410 records wait, the oldest for 44 s. Nearly all are at shop-1. Speed up its code, or add threads.',
                changes: [
                  {time: '2026-12-17T03:04:00Z', title: 'orders is falling behind', text: 'Nearly all are at shop-2.'},
                  {time: '2026-12-17T03:08:00Z', title: 'shop-by-country-repartition is falling behind',
                    text: '9,000 records wait.', command: 'kafka-topics.sh --describe --topic shop-by-country-repartition'}]},
              {type: 'joined', severity: 'info', count: 4, instances: ['shop-2', 'shop-3'], title: 'shop-2 joined.',
                text: '6 tasks stopped.', time: '2026-12-17T03:03:00Z', last: '2026-12-17T03:07:00Z'}]};
            location.hash = '#/%s/timeline';
            """.formatted(SHOP));
        await(".events .entry");
        browser.screenshot(Path.of("target", "page", "incident-" + width + ".png"));

        assertThat(textsOf(".events .problem").get(0))
                .containsOnlyOnce("orders is falling behind")
                .containsSubsequence("shop-1", "shop-2", "repartition is falling behind", "9,000 records", "Ended");
        assertThat(textsOf(".events .problem .entry time")).hasSize(4);
        assertThat(textsOf(".events .joined .chip").get(0)).startsWith("3 more");
        assertThat(edge(".events .command", "right")).isLessThanOrEqualTo(edge(".days", "right"));
    }

    @Test
    void a_deployment_has_a_band_of_full_height_and_an_ordinary_row() {
        open("main", ".application-table");
        browser.evaluate("""
            proxy.edit = (path, data) => data.events && {...data, events: ['problem', 'deployment'].map(type => ({
              type, severity: 'info', state: 'ended', count: 1, title: 'Title', text: 'Text.', instances: [],
              time: '2026-12-17T03:10:00Z', last: '2026-12-17T03:11:00Z'}))};
            location.hash = '#/%s/timeline';
            """.formatted(SHOP));
        await(".band.deployment");

        assertThat(edge(".band.deployment", "bottom")).isEqualTo(edge(".band.problem", "bottom"));
        assertThat(edge(".events .deployment", "bottom")).isEqualTo(edge(".events .problem", "top"));
    }

    @Test
    void a_deployment_counts_the_old_instances_that_still_run() {
        openWith(MEMBER + """
            , deployment: {state: 'waiting', since: '2026-12-17T03:11:00Z', waiting: {reason: 'running_version'},
              oldMembers: ['m1'], newMembers: ['m2', 'm3'], consequences: []}
            """, "/versions", ".deployment-steps");

        assertThat(text(".deployment-steps .current b")).isEqualTo("Old instances leave, 1 to go");
    }

    @Test
    void a_rejection_opens_with_all_of_its_four_lost_stores_in_view() throws Exception {
        var running = Described.pushed(ShopTopologies.tallies(false).describe());
        var next = Described.pushed(ShopTopologies.tallies(true).describe());
        push("tallies", new Uuid(3, 1), running);
        var consequences = TopologyDiff.between("tallies", running, next).consequences();
        deployment = Optional.of(new Deployment(
                "tallies",
                Deployment.State.REFUSED,
                false,
                ReportedMetrics.NOW,
                ReportedMetrics.NOW,
                Optional.empty(),
                List.of(),
                List.of(),
                List.of(),
                Optional.of(false),
                Rejection.of("tallies", consequences).map(Rejection::cause),
                consequences,
                Optional.of(DescriptionVersion.pushed(ANONYMOUS_PUSH, Uuid.ZERO_UUID, next, ReportedMetrics.NOW))));
        model.diagnose();

        open("main/applications/tallies/versions", ".comparison .store");

        assertThat(browser.evaluate("""
            (view => [...document.querySelectorAll('.comparison :is(.step.added, .store)')].filter(node => {
              const {left, right, top, bottom} = node.getBoundingClientRect();
              return left < view.left || right > view.right || top < view.top || bottom > Math.min(view.bottom, innerHeight);
            }).map(node => node.dataset.id))(document.querySelector('.comparison .canvas').getBoundingClientRect())
            """)).as("nodes out of view").isEmpty();
    }

    @Test
    void after_a_restart_an_instance_is_only_drawn_for_the_time_that_was_observed() {
        openWith(MEMBER + ", rebalancesSince: '2026-12-17T03:11:40Z'", "/members?minutes=10", ".period");

        assertThat(edge(".period", "width") / edge(".track:has(.period)", "width"))
                .isBetween(0.09, 0.11);
    }

    @ParameterizedTest
    @CsvSource({"'', .glance", "/timeline, .days"})
    void an_empty_timeline_does_not_claim_that_nothing_has_happened(String tab, String element) {
        open(SHOP + tab, element);

        awaitText(element, "Topoxy knows of no event");
    }

    @Test
    void rebalances_at_almost_the_same_time_share_a_mark() {
        openWith(MEMBER + """
            , rebalances: ['11:58.9', '11:58.1', '08:00'].map((time, i) => ({number: 3 - i, time: `2026-12-17T03:${time}Z`,
              cause: 'assignment', text: 'Tasks moved.', tasksMoved: 0, interruptions: []}))
            """, "/members?minutes=10", ".timeline .events b");

        assertThat(textsOf(".timeline .events b")).containsExactly("1", "2\u20133");
    }

    @Test
    void the_time_axis_of_the_members_has_no_minute_twice() {
        openWith(MEMBER + ", time: '2026-12-17T03:12:50Z'", "/members?minutes=10", ".axis");

        assertThat(textsOf(".axis span")).hasSizeGreaterThan(3).doesNotHaveDuplicates();
    }

    @Test
    void a_wait_of_at_least_no_time_is_unknown() {
        String bound = "lagMs: 0, estimates: ['lagMs']";
        openWith(bound + ", topics: data.topics.map(topic => ({...topic, " + bound + "}))", "", ".topics");
        assertThat(text(".figures")).contains("Time behindunknown");
        assertThat(text(".topics .topic")).doesNotContain("at least");

        browser.evaluate("""
            proxy.edit = (path, data) => data.counts && {...data, applications: data.applications.map(app => ({...app, %s}))};
            location.hash = '#/main';
            """.formatted(bound));
        await(".application-table .lag");
        assertThat(text(".application-table")).doesNotContain("at least");
    }
}
