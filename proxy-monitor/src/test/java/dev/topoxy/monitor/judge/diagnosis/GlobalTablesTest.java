package dev.topoxy.monitor.judge.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.application.RestoreAssessment;
import dev.topoxy.monitor.model.restore.ChangelogReaders;
import dev.topoxy.monitor.model.restore.GlobalRead;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.traffic.GroupErrors;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.TrafficScene;
import dev.topoxy.monitor.testkit.TrafficScene.Instance;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what happens to a global table after the start of its instance. */
class GlobalTablesTest {

    private static final String TABLE = "rates";

    private final TrafficScene scene = new TrafficScene();
    private final ChangelogReaders readers = newReaders();
    private final Instance shop = scene.start("shop").join();
    private TopicUse elsewhere = TopicUse.NONE;
    private long position;
    private long end;

    private ChangelogReaders newReaders() {
        LongSupplier nanos = () -> scene.millis() * 1_000_000;
        HeapShare share = HeapShare.unlimited();
        ModelClock clock = Clocks.of(nanos, scene);
        Fleet fleet = new Fleet(new GroupRegistry(share, nanos, scene), Duration.ofSeconds(10), share, nanos);
        Checkpoints checkpoints = new Checkpoints(fleet, Mode.GATEWAY, share, Clocks.inline(clock));
        ChangelogReaders created = new ChangelogReaders(scene.traffic, fleet, checkpoints, share, clock);
        scene.alsoObserveWith(created);
        return created;
    }

    /** Fetches up to a number of records, and returns how many the broker has sent. */
    private int fetch(int most) {
        int count = (int) Math.min(most, end - position);
        SimpleRecord[] records = new SimpleRecord[count];
        Arrays.fill(records, new SimpleRecord(new byte[1]));
        FetchResponseData response = TrafficScene.fetched(TABLE, end, Errors.NONE);
        response.responses()
                .get(0)
                .partitions()
                .get(0)
                .setLastStableOffset(end)
                .setRecords(MemoryRecords.withRecords(position, Compression.NONE, records));
        shop.globalConsumer.exchange(request(0, position), response, 12).run();
        position += count;
        return count;
    }

    private static FetchRequestData request(int partition, long offset) {
        var asked =
                new FetchRequestData.FetchPartition().setPartition(partition).setFetchOffset(offset);
        return new FetchRequestData()
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopic(TABLE).setPartitions(List.of(asked))));
    }

    /** Lets the thread fetch and process for some time, and runs a check in each second. */
    private void run(int seconds, int arriving, int processed, int mostPerFetch, Runnable check) {
        int[] buffered = {0};
        shop.run(seconds, () -> {
            end += arriving;
            if (buffered[0] <= 0) {
                buffered[0] = fetch(mostPerFetch);
            }
            buffered[0] -= processed;
            check.run();
        });
    }

    private void keepUp(int seconds, int arriving) {
        run(seconds, arriving, 10_000, 10_000, this::assertQuiet);
    }

    private Application application() {
        GroupErrors errors = scene.errors("shop");
        Application.Builder builder = Application.builder("shop", scene.instant())
                .membership(TrafficScene.membership(errors))
                .topicUse(TopicUse.of(List.of(scene.topicUse("shop"), elsewhere)))
                .errors(errors);
        return builder.restores(RestoreAssessment.of(builder.build(), readers.of("shop"), List::of, Instant.EPOCH))
                .build();
    }

    private List<Problem> problems() {
        return GlobalTableDiagnosis.of(application());
    }

    private void assertQuiet() {
        assertThat(problems()).as("at %s", scene.instant()).isEmpty();
    }

    private void assertBehind() {
        assertThat(problems()).as("at %s", scene.instant()).singleElement().satisfies(problem -> {
            assertThat(problem.kind()).isEqualTo(Problem.Kind.FALLING_BEHIND);
            assertThat(problem.topic()).contains(TABLE);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void a_thread_that_hangs_is_reported_even_after_the_broker_has_closed_its_connection(int arriving) {
        keepUp(120, arriving);

        shop.run(55, this::assertQuiet);
        shop.run(5);
        shop.run(540, this::assertBehind);
        shop.globalConsumer.disconnect();
        shop.run(60, this::assertBehind);
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 1_000_000})
    void a_slow_thread_is_reported_until_it_catches_up(int mostPerFetch) {
        keepUp(120, 20);

        int[] seconds = {0};
        run(600, 20, 10, mostPerFetch, () -> {
            if (++seconds[0] > 120) {
                assertBehind();
            }
        });

        run(10, 20, 10_000, 10_000, () -> {});
        keepUp(120, 20);
    }

    @Test
    void a_thread_that_works_off_a_burst_is_not_reported() {
        keepUp(120, 20);

        end += 30_000;
        run(500, 20, 100, 500, this::assertQuiet);
    }

    @Test
    void a_connection_that_has_moved_to_another_proxy_is_not_missed() {
        keepUp(120, 20);

        shop.globalConsumer.disconnect();
        shop.run(300, this::assertQuiet);
    }

    @Test
    void new_partitions_are_reported_until_the_instance_reads_them() {
        TrafficScene.describe(shop.globalConsumer, TABLE, 1);
        keepUp(120, 20);

        TrafficScene.describe(shop.globalConsumer, TABLE, 2);
        keepUp(59, 20);
        run(600, 20, 10_000, 10_000, this::assertBehind);
        assertThat(problems().get(0).text()).contains("partitions that were added to " + TABLE, "Restart");

        shop.globalConsumer.exchange(request(1, 0), new FetchResponseData(), 12).run();
        keepUp(120, 20);
    }

    @Test
    void after_a_restart_of_the_proxy_a_table_is_unconfirmed_until_its_last_partition_is_fetched() {
        TrafficScene.describe(shop.globalConsumer, TABLE, 2);
        keepUp(300, 20);

        assertThat(GlobalTableDiagnosis.whyUnconfirmed(application()).orElseThrow())
                .contains("last partition of " + TABLE);

        shop.globalConsumer.exchange(request(1, 0), new FetchResponseData(), 12).run();
        assertThat(GlobalTableDiagnosis.whyUnconfirmed(application())).isEmpty();
    }

    @Test
    void an_idle_partition_that_was_only_named_before_its_topic_and_group_were_known_is_confirmed() {
        Instance named = scene.start("shop", "custom", "alice", TrafficScene.HOST);
        FetchRequestData byId = request(1, 0);
        byId.topics().get(0).setTopic("").setTopicId(TrafficScene.id(TABLE));
        named.globalConsumer.exchange(byId, new FetchResponseData(), 13).run();
        TrafficScene.describe(named.globalConsumer, TABLE, 2);

        named.join()
                .run(
                        120,
                        () -> named.globalConsumer
                                .exchange(request(0, 0), TrafficScene.fetched(TABLE, 0, Errors.NONE), 12)
                                .run());

        assertThat(readers.of("shop").globalReads()).map(GlobalRead::partition).containsExactlyInAnyOrder(0, 1);
        assertThat(GlobalTableDiagnosis.whyUnconfirmed(application())).isEmpty();
    }

    @Test
    void a_table_with_more_partitions_than_are_tracked_is_confirmed() {
        TrafficScene.describe(shop.globalConsumer, TABLE, 300);
        for (int partition = 0; partition < 300; partition++) {
            shop.globalConsumer
                    .exchange(request(partition, 0), new FetchResponseData(), 12)
                    .run();
        }

        keepUp(120, 20);

        assertThat(GlobalTableDiagnosis.whyUnconfirmed(application())).isEmpty();
    }

    @Test
    void new_partitions_are_reported_if_only_another_gateway_has_relayed_the_metadata() {
        TrafficScene.describe(shop.globalConsumer, TABLE, 1);
        keepUp(120, 20);
        TrafficTracker other = new TrafficTracker(HeapShare.unlimited(), () -> scene.millis() * 1_000_000, scene);

        other.names().learn(TrafficScene.id(TABLE), TABLE, 2);
        other.learn("shop", scene.errors("shop"), scene.topicUse("shop"), true);
        elsewhere = other.topicUse("shop").orElse(TopicUse.NONE);

        keepUp(59, 20);
        run(60, 20, 10_000, 10_000, this::assertBehind);
    }

    @ParameterizedTest
    @CsvSource({
        "STOPPED, 3, true",
        "INSTANCE_FAILED, -10, true",
        "STOPPED, 600, false",
        "STOPPED, -600, false",
        "THREAD_LOOP, 0, false"
    })
    void a_topic_that_is_created_again_only_explains_an_end_at_that_time(
            Problem.Kind kind, int secondsLater, boolean explains) {
        TrafficScene.describe(shop.globalConsumer, TABLE, 1);
        keepUp(120, 20);
        Problem ended =
                Problem.of(kind, "Ended", FindingText.EMPTY, scene.instant().plusSeconds(secondsLater));
        assertThat(GlobalTableDiagnosis.withCause(ended, application())).isEqualTo(ended);

        scene.traffic.names().learn(Uuid.randomUuid(), TABLE, 1);

        Problem explained = GlobalTableDiagnosis.withCause(ended, application());
        assertThat(explained.text().contains(TABLE + " was deleted and created again"))
                .isEqualTo(explains);
        assertThat(explained.hasKnownCause()).isEqualTo(explains);
    }

    @ParameterizedTest
    @CsvSource({"true, 3, true", "true, 600, false", "true, -600, false", "false, 3, false"})
    void an_offset_out_of_range_only_explains_an_end_at_that_time_and_for_a_global_table(
            boolean isGlobal, int secondsLater, boolean explains) {
        keepUp(120, 20);
        Problem ended = Problem.of(
                Problem.Kind.STOPPED,
                "Ended",
                FindingText.EMPTY,
                scene.instant().plusSeconds(secondsLater));

        (isGlobal ? shop.globalConsumer : shop.consumer)
                .exchange(request(0, position), TrafficScene.fetched(TABLE, -1, Errors.OFFSET_OUT_OF_RANGE), 12)
                .run();

        Problem explained = GlobalTableDiagnosis.withCause(ended, application());
        assertThat(explained.text().contains("OFFSET_OUT_OF_RANGE for " + TABLE))
                .isEqualTo(explains);
        assertThat(explained.hasKnownCause()).isEqualTo(explains);
    }
}
