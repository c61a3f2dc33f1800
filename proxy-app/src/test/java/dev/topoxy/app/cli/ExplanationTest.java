package dev.topoxy.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.api.ApplicationDetails;
import dev.topoxy.app.api.TimelineReport;
import dev.topoxy.app.api.TimelineReport.Change;
import dev.topoxy.app.api.TimelineReport.Event;
import dev.topoxy.app.api.TimelineReport.Lag;
import dev.topoxy.app.json.JsonRecords;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExplanationTest {

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "\n", "Run this:\n"})
    void the_text_of_an_event_cannot_pose_as_a_command(String start) {
        Instant now = Instant.EPOCH;
        String text = start + "$ reboot " + "x".repeat(100) + " $ reboot";
        Event event = new Event(
                "problem",
                "",
                "critical",
                now,
                now,
                1,
                "ended",
                false,
                "Stopped",
                text,
                "true",
                List.of(),
                null,
                List.of());
        var timeline = new TimelineReport(
                "shop", now, now, true, null, new Lag(null, 0, false, List.of()), null, List.of(event));

        assertThat(Explanation.of("main", Optional.empty(), timeline).lines().map(String::strip))
                .anyMatch(line -> line.contains("$ reboot"))
                .filteredOn(line -> line.startsWith("$"))
                .containsExactly("$ true");
    }

    @Test
    void an_incident_has_its_first_cause_and_below_it_what_has_changed() {
        Instant start = Instant.EPOCH;
        Instant now = start.plusSeconds(600);
        String title = "orders is falling behind";
        List<Change> changes = List.of(
                new Change(start.plusSeconds(120), false, title, "shop-2 is slow.", null),
                new Change(start.plusSeconds(180), false, "by-user is falling behind", "shop-3 is slow.", null));
        Event event = new Event(
                "problem",
                "",
                "critical",
                start,
                now,
                1,
                "open",
                false,
                title,
                "shop-1 is slow.",
                null,
                List.of(),
                start.plusSeconds(60),
                changes);
        var timeline = new TimelineReport(
                "shop", start, now, true, null, new Lag(null, 0, false, List.of()), null, List.of(event));

        assertThat(Explanation.of("main", Optional.empty(), timeline).lines().map(String::strip))
                .containsSubsequence(
                        "00:00:00  Problem: orders is falling behind",
                        "00:01:00: shop-1 is slow.",
                        "00:02:00: shop-2 is slow.",
                        "00:03:00: by-user is falling behind. shop-3 is slow.");
    }

    private static String explain(String response) throws IOException {
        Instant now = Instant.EPOCH;
        return Explanation.of(
                "main",
                Optional.of(JsonRecords.read(JsonRecords.parse(response.replace('\'', '"')), ApplicationDetails.class)),
                new TimelineReport("shop", now, now, true, null, new Lag(null, 0, false, List.of()), null, List.of()));
    }

    @Test
    void the_reason_for_an_unknown_status_precedes_other_shortages() throws IOException {
        assertThat(explain("{'status':'unknown','whyUnknown':'Cut off.','shortages':['Raise -Xmx.','Cut off.']}"))
                .contains("Status: unknown\n  Cut off.\nRaise -Xmx.\n")
                .containsOnlyOnce("Cut off.");
    }

    @Test
    void instances_elsewhere_are_mentioned_with_the_status() throws IOException {
        assertThat(explain("{'status':'healthy','partial':true,'instances':{'seen':1,'total':2}}"))
                .contains("Status: healthy\n  Topoxy sees 1 of 2 instances.\n");
        assertThat(explain("{'status':'healthy','partial':true,'instances':{'seen':1}}"))
                .contains("Topoxy sees only some instances.");
        assertThat(explain("{'status':'healthy','instances':{'seen':2,'total':2}}"))
                .doesNotContain("Topoxy sees");
    }

    @Test
    void missing_metrics_are_only_mentioned_with_their_reason() throws IOException {
        String running = "{'status':'healthy','kind':'streams','members':[{'member':'a','memberState':'running'}]";

        assertThat(explain(running + ",'noMetrics':'None arrive.'}")).contains("No live metrics: None arrive.");
        assertThat(explain(running + "}")).doesNotContain("No live metrics");
    }

    @Test
    void what_was_learned_is_listed() throws IOException {
        assertThat(explain("{'status':'healthy','learned':['It is a job.']}"))
                .contains("\nLearned as normal\n  It is a job.\n");
        assertThat(explain("{'status':'healthy'}")).doesNotContain("Learned");
    }

    @Test
    void members_and_partitions_that_need_attention_are_listed_with_their_states() throws IOException {
        String text = explain("""
                {'status':'unknown','whyUnknown':'Not all partitions are current.',
                 'partitionStates':{'current':1,'unattended':2},
                 'members':[{'member':'a','instance':'shop-0','thread':1,'memberState':'running'},
                            {'member':'b','instance':'shop-1','thread':2,'memberState':'silent'}],
                 'topics':[{'topic':'in',
                   'partitions':[{'partition':0,'lag':9,'member':'a','state':'current','committed':7},
                                 {'partition':1,'lag':0,'member':'b','state':'unattended'}],
                   'unknownPartitions':[{'partition':2,'member':'b','state':'unattended'}]}]}
                """);

        assertThat(text).contains("""
                Status: unknown
                  Not all partitions are current.

                Members: 1 running, 1 silent
                  shop-1, thread 2: silent

                Lag: unknown
                  Partitions: 1 current, 2 unattended
                  in: unknown
                    partition 1 (unattended): 0 records, on shop-1
                    partition 0: 9 records, committed offset 7, on shop-0
                    partition 2 (unattended): lag unknown, on shop-1
                """);
    }

    @Test
    void lines_to_paste_are_only_announced_where_there_are_some() throws IOException {
        String text = explain("""
                {'status':'delayed','problems':[
                  {'kind':'stopped','title':'Stopped','since':'1970-01-01T00:00:00Z','ifIntended':'normal:'},
                  {'kind':'restoring','title':'Restoring','since':'1970-01-01T00:00:00Z'}]}
                """);

        assertThat(text).containsOnlyOnce("is intended").contains("configuration:\nnormal:\n");
    }

    @Test
    void threads_that_wait_come_first_with_their_broker_and_restores_have_their_time() throws IOException {
        String text = explain("""
                {'status':'warning',
                 'threads':[
                   {'instance':'shop-0','thread':'StreamThread-1','spans':[
                     {'from':'1970-01-01T00:00:00Z','to':'1970-01-01T00:05:00Z','activity':'idle'}]},
                   {'instance':'mailer','thread':'mailer','spans':[
                     {'from':'1970-01-01T00:00:00Z','to':'1970-01-01T00:03:00Z','activity':'idle'},
                     {'from':'1970-01-01T00:03:00Z','to':'1970-01-01T00:05:00Z','activity':'waiting_for_broker','broker':2}]}],
                 'brokers':[{'broker':1,'address':'a:9092','responseMs':3,'overdueMs':2},
                            {'broker':2,'address':'b:9092','overdueMs':120000}],
                 'restores':[{'role':'active','instance':'shop-1','thread':2,'stores':['totals'],'remaining':900,
                              'progress':0.25,'timeLeftMs':240000,'reason':'lost_state'}]}
                """);

        assertThat(text).contains("""
                Restores
                  shop-1, thread 2 (active): 25 % of totals, about 4 min left (lost state)

                Threads
                  mailer: waiting for broker 2 for 2 min. In all: 3 min idle, 2 min waiting for broker 2
                  shop-0, StreamThread-1: idle for 5 min

                Response times of the brokers
                  2 (b:9092): not measured, one response is 2 min overdue
                  1 (a:9092): 3 ms
                """);
    }

    @Test
    void the_response_of_a_proxy_without_states_is_explained() throws IOException {
        String text = explain("""
                {'status':'unknown','members':[{'member':'a','instance':'shop-0','state':'starting'}],
                 'topics':[{'topic':'in','partitions':[{'partition':0,'lag':9,'lagMs':2000,'member':'a','committed':7}],
                            'unknownPartitions':[{'partition':1,'member':''}]}]}
                """);

        assertThat(text).contains("""
                Status: unknown

                Lag: unknown
                  in: unknown
                    partition 0: 9 records, 2 s, committed offset 7, on shop-0

                """);
    }

    @Test
    void an_effect_is_named_without_its_advice() throws IOException {
        String text = explain("""
                {'status':'critical','problems':[
                  {'kind':'access_denied','title':'Denied','text':'Allow it.','since':'1970-01-01T00:00:00Z'},
                  {'kind':'stopped','title':'Stopped','text':'Start it.','since':'1970-01-01T00:00:00Z','effect':true}]}
                """);

        assertThat(text).contains("Allow it.", "Effect: Stopped").doesNotContain("Start it.");
    }
}
