package dev.topoxy.it.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Browser;
import org.junit.jupiter.api.Test;

/** The members of an application. */
abstract class MembersCases extends PageCases {

    MembersCases(Browser browser, RunningShop shop) {
        super(browser, shop);
    }

    @Test
    void members_are_shown_with_their_threads_and_tasks() {
        open(application("shop", "/members"));
        awaitCount(4, ".instances .thread");
        awaitCount(8, ".instances .task:not(.standby)");
        awaitText(".instances .instance", "shop-0");
        awaitText(".timeline", "shop-1");
        awaitText(".activity", "shop-1 StreamThread-2");
        assertQuiet();
    }

    @Test
    void an_instance_that_has_not_joined_shows_what_it_loads_and_a_waiting_thread_its_broker() {
        open("");
        String properties = """
                {cluster: 'prod-eu', params: {}, app: {
                  application: 'shop', time: '2026-01-01T00:10:00Z', instances: {seen: 0}, members: [], rebalances: [],
                  restores: [{role: 'global', instance: '<b>shop-9', stores: ['rates'], remaining: 900, progress: 0.25,
                    timeLeftMs: 240000, reason: 'no_state'}],
                  brokers: [{broker: 2, address: 'b:9092', responseMs: 2000, overdueMs: 0}],
                  threads: [{instance: 'shop-0', thread: 'StreamThread-1', spans: [
                    {from: '2026-01-01T00:05:00Z', to: '2026-01-01T00:10:00Z', activity: 'waiting_for_broker', broker: 2}]}]}}
                """;
        assertThat(rendered("views/members.js", "Members", properties))
                .containsSubsequence("<b>shop-9", "rates", "Starting", "no local state", "about 4")
                .containsSubsequence("shop-0", "Waiting for broker 2", "Broker 2 (b:9092): 2\u00a0s");
        assertQuiet();
    }

    @Test
    void the_threads_of_an_instance_that_has_left_are_not_shown_beside_a_silent_one() {
        open("");
        String properties = """
                {cluster: 'prod-eu', params: {}, app: {
                  application: 'shop', time: '2026-01-01T00:10:00Z', instances: {seen: 0, total: 1}, rebalances: [],
                  topics: [], nodes: [], storeNames: [], taskStates: [], problems: [],
                  members: [{member: 'a', instance: 'shop-0', active: [], memberState: 'silent'}],
                  threads: [['a', 'shop-0'], ['b', 'shop-1']].map(([member, instance]) => ({
                    member, instance, thread: 'StreamThread-1',
                    spans: [{from: '2026-01-01T00:05:00Z', to: '2026-01-01T00:10:00Z', activity: 'unknown'}]}))}}
                """;
        assertThat(rendered("views/members.js", "Members", properties))
                .contains("The only instance is silent.", "shop-0 StreamThread-1")
                .doesNotContain("shop-1");
        assertQuiet();
    }

    @Test
    void a_stream_time_whose_task_is_unknown_belongs_to_a_partition() {
        open("");
        String properties = """
                {app: {time: '2026-01-01T00:10:00Z', streamTimes: ['0_1', 'orders_eu-0'].map(task => (
                  {task, state: 'current', streamTime: '2026-01-01T00:10:00Z'}))}}
                """;
        assertThat(rendered("components/stream-times.js", "StreamTimes", properties))
                .contains("Task 0_1", "Partition orders_eu-0");
    }

    @Test
    void a_link_to_a_thread_scrolls_to_it() {
        open(application("shop", "?node=t%3Apayments"));
        browser.await("document.querySelector('.partitions a')");
        // All threads are below the visible part of such a low window.
        browser.emulateScreen(1440, 180, false);
        browser.evaluate("document.querySelector('.partitions a').click()");
        browser.await("document.querySelector('.instances .selected')");
        browser.await(
                "document.querySelector('.instances .selected').getBoundingClientRect().bottom < innerHeight + 1");
        assertQuiet();
    }

    @Test
    void a_silent_consumer_stays_in_the_total_and_is_not_said_to_use_another_proxy() {
        open("");
        String app = """
                {application: 'mailer', kind: 'consumer', time: '2026-01-01T00:10:00Z', instances: {seen: 1, total: 2},
                  status: 'unknown', whyUnknown: 'mailer-1 has sent no heartbeat for 30 s.',
                  topics: [], nodes: [], storeNames: [], taskStates: [], problems: [], rebalances: [], members: [
                    {member: 'a', instance: 'mailer-0', active: [], memberState: 'running'},
                    {member: 'b', instance: 'mailer-1', active: [], memberState: 'silent'}]}
                """;
        assertThat(rendered("views/members.js", "Members", "{cluster: 'prod-eu', params: {}, app: " + app + "}"))
                .contains("1 of 2 consumers seen. The other is silent.", "mailer-1 silent")
                .doesNotContain("other proxies");
        assertThat(rendered(
                        "views/application.js",
                        "Application",
                        "{cluster: 'prod-eu', route: {application: 'mailer', params: {}}, live: {data: " + app + "}}"))
                .contains("Consumers1 of 2");
        assertQuiet();
    }

    @Test
    void no_rebalances_are_only_claimed_for_the_time_that_topoxy_has_observed() {
        open("");
        String properties = """
                {cluster: 'prod-eu', params: {}, app: {
                  application: 'mailer', kind: 'consumer', instances: {seen: 1},
                  time: new Date(2026, 0, 1, 2, 35).toISOString(), rebalancesSince: new Date(2026, 0, 1, 2, 31).toISOString(),
                  topics: [], nodes: [], storeNames: [], taskStates: [], problems: [], rebalances: [], members: [
                    {member: 'a', instance: 'mailer-0', active: [], memberState: 'running'}]}}
                """;

        assertThat(rendered("views/members.js", "Members", properties)).contains("No rebalances since 02:31");
    }

    @Test
    void instances_with_the_same_client_id_are_shown_separately() {
        open("");
        String properties = """
                {cluster: 'prod-eu', params: {}, app: {
                  application: 'shop', time: '2026-01-01T00:10:00Z', instances: {seen: 2},
                  topics: [], nodes: [], storeNames: [], taskStates: [], problems: [], rebalances: [],
                  deployment: {
                    state: 'waiting', since: '2026-01-01T00:09:00Z', oldMembers: ['a', 'b'], newMembers: ['c'],
                    waiting: {reason: 'running_version'}},
                  members: [
                    {member: 'a', process: '1', instance: 'shop', thread: 1, active: ['0_0'], memberState: 'running'},
                    {member: 'b', process: '2', instance: 'shop', thread: 1, active: ['0_1'], memberState: 'silent'},
                    {member: 'c', process: '3', instance: 'shop', thread: 1, active: [],
                      waitingSince: '2026-01-01T00:09:00Z'},
                  ]}}
                """;
        assertThat(rendered("views/members.js", "Members", properties))
                .contains("2 of 3 instances do all the work", "New version, waiting since", "Thread 1 silent")
                .doesNotContain("Thread 1 running");
        assertThat(rendered("components/deployment.js", "Deployment", properties))
                .contains("Old instances leave, 2 to go");
        assertQuiet();
    }

    @Test
    void an_interruption_that_no_proxy_saw_is_unknown_after_a_member_has_disappeared() {
        open("");
        String properties = """
            {cluster: 'prod-eu', params: {}, app: {application: 'shop', kind: 'consumer', time: '2026-01-01T12:05:00Z',
              members: [], problems: [], topics: [], taskStates: [], instances: {seen: 0}, rebalances: [{number: 1,
                time: '2026-01-01T12:00:00Z', cause: 'timed_out', text: 'Gone.', tasksMoved: 0, interruptions: []}]}}
            """;

        assertThat(rendered("views/members.js", "Members", properties))
                .contains("Gone.0unknown")
                .doesNotContain("none seen");
    }
}
