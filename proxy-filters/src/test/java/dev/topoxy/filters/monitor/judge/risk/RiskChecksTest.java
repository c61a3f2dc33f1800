package dev.topoxy.filters.monitor.judge.risk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.coordinator.version.TopologyState;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.filters.monitor.judge.diagnosis.Problem;
import dev.topoxy.filters.monitor.judge.diagnosis.ShellCommand;
import dev.topoxy.filters.monitor.judge.risk.NotChecked.Cause;
import dev.topoxy.filters.monitor.judge.risk.Risk.Kind;
import dev.topoxy.filters.monitor.judge.risk.StubbedTopics.Batch;
import dev.topoxy.filters.monitor.model.application.Application;
import dev.topoxy.filters.monitor.model.application.Norm;
import dev.topoxy.filters.monitor.model.application.OffsetBreak;
import dev.topoxy.filters.monitor.model.application.PartitionOffsets;
import dev.topoxy.filters.monitor.model.application.PartitionState;
import dev.topoxy.filters.monitor.model.discovery.DiscoveredGroup;
import dev.topoxy.filters.monitor.observe.activity.Activity;
import dev.topoxy.filters.monitor.observe.activity.GroupActivity;
import dev.topoxy.filters.monitor.observe.activity.ThreadActivity.Span;
import dev.topoxy.filters.monitor.observe.group.GroupRegistry;
import dev.topoxy.filters.monitor.observe.group.Membership;
import dev.topoxy.filters.monitor.observe.offset.CleanupPolicy;
import dev.topoxy.filters.monitor.observe.offset.RequestedTopics;
import dev.topoxy.filters.monitor.share.fleet.Fleet;
import dev.topoxy.filters.monitor.share.fleet.Mode;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.testkit.Clocks;
import dev.topoxy.filters.testkit.Fleets;
import dev.topoxy.filters.testkit.ManualClock;
import dev.topoxy.filters.testkit.Offsets;
import dev.topoxy.filters.testkit.PartitionBuilder;
import dev.topoxy.filters.topology.PartialTopology;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits of the rules and of their queries. {@code RisksIT} shows that the losses are real. */
class RiskChecksTest {

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final String COUNTS = "shop-counts-changelog";

    private final StubbedTopics brokers = new StubbedTopics();
    private final ManualClock time = new ManualClock();
    private final ModelClock clock = Clocks.of(() -> TimeUnit.MILLISECONDS.toNanos(time.getAsLong()), () -> NOW);
    private ClientSettings clients = ClientSettings.NONE;
    private RiskChecks checks = checks(Mode.GATEWAY, HeapShare.unlimited());

    private RiskChecks checks(Mode mode, HeapShare share) {
        Fleet alone = Fleets.of(new GroupRegistry(share, clock::nanoTime, clock));
        return new RiskChecks("main", mode, alone, brokers, any -> clients, share, Clocks.inline(clock));
    }

    private static Membership members(Protocol protocol, List<String> standbys) {
        Member member = Member.builder("member", "client", "10.0.0.1", NOW)
                .tasks(Optional.of(Tasks.ofIds(List.of("0_0"), standbys)))
                .build();
        return new Membership(
                List.of(member),
                List.of(),
                OptionalInt.of(1),
                Optional.of(protocol),
                Optional.of(GroupKind.STREAMS),
                Optional.empty());
    }

    private static Application.Builder classic(String name, String... changelogs) {
        var topology = new PartialTopology(List.of(), List.of(changelogs), true, List.of(), List.of(), true);
        return Application.builder(name, NOW)
                .membership(members(Protocol.CLASSIC, List.of()))
                .topology(new TopologyState(Optional.of(topology), NOW, Optional.empty(), Optional.empty(), List.of()));
    }

    private static Map<String, String> config(String text) {
        return Arrays.stream(text.split(" +", -1))
                .map(each -> each.split("=", -1))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private void diagnose(Application application, int times) {
        for (int i = 0; i < times; i++) {
            checks.note(application);
            checks.askBrokers();
            time.advance(Application.INTERVAL.toMillis());
        }
    }

    private RiskReport report(Application.Builder builder) {
        diagnose(builder.build(), 2);
        return checks.report(builder.build());
    }

    private List<Kind> kinds(Application.Builder builder) {
        return report(builder).risks().stream().map(Risk::kind).toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        counts                                   | cleanup.policy=compact retention.ms=1                    |                         | false
        counts                                   | cleanup.policy=delete retention.ms=-1                    |                         | false
        counts                                   | cleanup.policy=delete retention.ms=9223372036854775807   |                         | false
        counts                                   | cleanup.policy=delete                                    | CHANGELOG_NOT_COMPACTED | false
        counts                                   | cleanup.policy=delete retention.ms=-1 retention.bytes=9  | CHANGELOG_NOT_COMPACTED | false
        KSTREAM-AGGREGATE-STATE-STORE-0000000003 | cleanup.policy=delete retention.ms=604800000             | CHANGELOG_NOT_COMPACTED | false
        KSTREAM-JOINTHIS-0000000004-store        | cleanup.policy=delete retention.ms=86520000              |                         | false
        KSTREAM-OUTEROTHER-0000000005-store      | cleanup.policy=delete retention.ms=86520000              |                         | false
        paid-outer-other-join-store              | cleanup.policy=delete retention.ms=86520000              |                         | false
        duplicates                               | cleanup.policy=delete retention.ms=86520000              |                         | true
        windows                                  | cleanup.policy=compact,delete retention.ms=86520000 message.timestamp.type=CreateTime | | false
        made-by-hand                             | cleanup.policy=compact,delete retention.ms=604800000     |                         | true
        made-by-hand                             | cleanup.policy=delete retention.ms=604800000             |                         | true
        windows                                  | cleanup.policy=compact,delete                            |                         | true
        windows                                  | cleanup.policy=compact,delete retention.bytes=1000       | CHANGELOG_EXPIRES       | false
        """)
    void a_changelog_of_an_unknown_kind_of_store_is_only_a_risk_if_it_fits_none(
            String store, String actual, @Nullable Kind expected, boolean uncertain) {
        String topic = "shop-" + store + "-changelog";
        brokers.configs.put(topic, config(actual));

        RiskReport report = report(classic("shop", topic));

        assertThat(report.risks())
                .extracting(Risk::kind)
                .isEqualTo(Optional.ofNullable(expected).stream().toList());
        assertThat(report.notChecked())
                .extracting(NotChecked::cause)
                .isEqualTo(uncertain ? List.of(Cause.UNCERTAIN) : List.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        cleanup.policy=compact                              | cleanup.policy=compact,delete retention.ms=604800000 | CHANGELOG_EXPIRES
        cleanup.policy=compact                              | cleanup.policy=delete retention.ms=604800000         | CHANGELOG_NOT_COMPACTED
        cleanup.policy=compact,delete retention.ms=90000000 | cleanup.policy=compact,delete retention.ms=90000000  |
        cleanup.policy=compact,delete retention.ms=90000000 | cleanup.policy=compact                               |
        cleanup.policy=compact,delete retention.ms=90000000 | cleanup.policy=compact,delete retention.ms=86400000  | CHANGELOG_EXPIRES
        cleanup.policy=compact,delete retention.ms=90000000 | cleanup.policy=delete retention.ms=90000000          |
        cleanup.policy=delete retention.ms=90000000         | cleanup.policy=delete retention.ms=90000000          |
        cleanup.policy=delete retention.ms=90000000         | cleanup.policy=delete retention.ms=1000              | CHANGELOG_EXPIRES
        """)
    void a_changelog_is_compared_with_what_its_store_has_asked_for(
            String asked, String actual, @Nullable Kind expected) {
        brokers.configs.put(COUNTS, config(actual));
        brokers.requested.put("shop", new RequestedTopics(Map.of(COUNTS, CleanupPolicy.of(config(asked))), Set.of()));

        RiskReport report = report(Application.builder("shop", NOW).membership(members(Protocol.STREAMS, List.of())));

        assertThat(report.risks())
                .extracting(Risk::kind)
                .isEqualTo(Optional.ofNullable(expected).stream().toList());
        assertThat(report.notChecked()).isEmpty();
    }

    @Test
    void a_development_cluster_gets_no_list_about_replication() {
        brokers.configs.put(COUNTS, config("cleanup.policy=compact min.insync.replicas=1"));
        brokers.brokers = 2;
        brokers.replicas = 1;
        clients = ClientSettings.wroteWith(new ClientSettings.Acks(1, NOW));

        assertThat(report(classic("shop", COUNTS))).isEqualTo(RiskReport.NONE);
    }

    @Test
    void a_risk_outlasts_the_restart_of_a_broker() {
        brokers.configs.put(COUNTS, config("cleanup.policy=compact min.insync.replicas=1"));
        assertThat(kinds(classic("shop", COUNTS))).containsExactly(Kind.MIN_INSYNC_REPLICAS);

        brokers.brokers = 2;
        brokers.errors.put("settings", new TimeoutException());
        time.advance(Duration.ofMinutes(10).toMillis());

        assertThat(kinds(classic("shop", COUNTS))).containsExactly(Kind.MIN_INSYNC_REPLICAS);
    }

    @Test
    void what_was_denied_is_listed_with_the_right_and_rarely_asked_again() {
        brokers.errors.put("settings", new TopicAuthorizationException(""));
        brokers.errors.put("sizes", new ClusterAuthorizationException(""));

        diagnose(classic("shop", COUNTS).build(), 50);

        assertThat(report(classic("shop", COUNTS)).notChecked())
                .extracting(each -> each.right().orElseThrow())
                .containsExactly("DESCRIBE_CONFIGS on the topic", "DESCRIBE on the cluster");
        assertThat(brokers.asked).containsOnlyOnce(new Batch("settings", 1));
    }

    @Test
    void nothing_is_called_fine_without_an_answer() {
        Application shop = classic("shop", COUNTS).build();
        assertThat(checks.report(shop).isPending()).isTrue();

        brokers.whyUnavailable = Optional.of("No credentials.");

        assertThat(RiskChecks.checkOnce(brokers, List.of(shop), clock).values())
                .flatExtracting(RiskReport::notChecked)
                .singleElement()
                .satisfies(omitted -> {
                    assertThat(omitted.reason()).isEqualTo("No credentials.");
                    assertThat(omitted.kinds())
                            .contains(Kind.CHANGELOG_NOT_COMPACTED, Kind.SINGLE_REPLICA, Kind.SLOW_FAILOVER);
                });
    }

    @Test
    void facts_that_do_not_fit_into_the_heap_are_not_checked() {
        checks = checks(Mode.GATEWAY, new HeapShare("groups", 100_000, "Groups may be missing"));
        String[] changelogs = IntStream.range(0, 100)
                .mapToObj(i -> "shop-" + i + "-changelog")
                .toArray(String[]::new);

        assertThat(report(classic("shop", changelogs)).notChecked())
                .extracting(NotChecked::cause)
                .containsOnly(Cause.UNANSWERED);
    }

    /** The first unread record is this old, and ten days of records wait. */
    private Application.Builder behind(String name, Duration age, int partitions) {
        brokers.firstRecord = NOW.minus(age).minusSeconds(100);
        return classic(name)
                .offsets(Offsets.group(IntStream.range(0, partitions)
                        .mapToObj(i -> Offsets.partition("in-" + name, i, 100, 864_000, NOW.minusSeconds(60), NOW))
                        .toArray(PartitionOffsets[]::new)));
    }

    @ParameterizedTest
    @CsvSource({"83,", "85, within 4 days", "150, within 21 h", "169, at any moment"})
    void unread_records_are_at_risk_after_half_of_their_retention(int hours, @Nullable String when) {
        assertThat(report(behind("shop", Duration.ofHours(hours), 1)).risks())
                .extracting(Risk::title)
                .isEqualTo(when == null ? List.of() : List.of("Unread records of in-shop can be deleted " + when));
    }

    private List<Problem> lossesAhead(Application.Builder builder) {
        diagnose(builder.build(), 2);
        return checks.lossesAhead(builder.build(), List.of());
    }

    @ParameterizedTest
    @CsvSource({"PT10M, PT4M, 1", "P7D, P2D, 0", "P7D, PT7H, 0", "P7D, PT5H50M, 1", "P90D, PT5H50M, 1"})
    void only_a_near_deadline_is_a_problem(Duration retention, Duration left, int problems) {
        brokers.configs.put("in-shop", config("retention.ms=" + retention.toMillis()));
        Application.Builder shop = behind("shop", retention.minus(left), 1);

        assertThat(kinds(shop)).containsExactly(Kind.UNREAD_RECORDS_EXPIRE);
        assertThat(lossesAhead(shop)).hasSize(problems);
        assertThat(lossesAhead(
                        shop.norm(new Norm(Optional.empty(), Optional.empty(), Set.of("unread_records_expire")))))
                .isEmpty();
    }

    @Test
    void a_replay_from_the_oldest_record_pages_nobody() {
        Application.Builder shop = behind("shop", Duration.ofDays(8), 1)
                .offsets(Offsets.group(Offsets.partition("in", 0, 100, 864_000, NOW.minusSeconds(31), NOW)));

        assertThat(kinds(shop)).containsExactly(Kind.UNREAD_RECORDS_EXPIRE);
        assertThat(lossesAhead(shop)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"CLASSIC, 7 days, 0", "STREAMS, 2 h, 1"})
    void the_offsets_of_a_streams_group_expire_by_their_own_commits(Protocol protocol, String left, int problems) {
        Application.Builder shop = classic("shop")
                .membership(members(protocol, List.of()).withoutMembers())
                .offsets(Offsets.group(
                        Offsets.partition("in", 0, 1, 1, NOW.minusSeconds(90), NOW),
                        Offsets.partition("in", 1, 1, 1, NOW.minus(Duration.ofHours(166)), NOW)));

        assertThat(report(shop).risks())
                .extracting(Risk::title)
                .containsExactly("The committed offsets expire within " + left);
        assertThat(lossesAhead(shop)).hasSize(problems);
    }

    @Test
    void a_reader_that_is_a_minute_behind_causes_no_search_in_old_segments() {
        report(behind("shop", Duration.ofMinutes(1), 1));

        assertThat(brokers.searchedTimes).containsExactly(NOW.minus(Duration.ofMinutes(10)));
    }

    @Test
    void the_size_of_a_tiered_topic_is_not_taken_from_its_local_part() {
        brokers.configs.put("in-shop", config("retention.bytes=1000000000 remote.storage.enable=true"));

        assertThat(report(behind("shop", Duration.ofMinutes(1), 1)).notChecked())
                .singleElement()
                .matches(NotChecked::leavesDoubt)
                .extracting(NotChecked::topics)
                .isEqualTo(List.of("in-shop"));
    }

    @ParameterizedTest
    @CsvSource({"268435456000, false", "1000000, true"})
    void the_default_size_limit_of_a_managed_service_is_no_risk_for_a_short_backlog(long limit, boolean atRisk) {
        String topic = "shop-keyed-repartition";
        brokers.configs.put(topic, config("retention.ms=-1 retention.bytes=" + limit));
        brokers.requested.put("shop", new RequestedTopics(Map.of(), Set.of(topic)));
        brokers.errors.put("sizes", new UnsupportedVersionException(""));

        RiskReport report = report(Application.builder("shop", NOW)
                .membership(members(Protocol.STREAMS, List.of()))
                .offsets(Offsets.group(Offsets.partition(topic, 0, 0, 1_000, NOW.minusSeconds(60), NOW))));

        assertThat(report.losesData()).isEqualTo(atRisk);
        assertThat(report.notChecked().isEmpty()).isNotEqualTo(atRisk);
    }

    @Test
    void new_applications_wait_for_the_next_description_of_a_large_cluster() {
        IntStream.range(0, 20_000).forEach(i -> brokers.bytes.put(new TopicPartition("other", i), 1L));
        IntStream.range(0, 20).forEach(i -> report(classic("app" + i, "app" + i + "-counts-changelog")));
        assertThat(brokers.asked).containsOnlyOnce(new Batch("sizes", 1));
        assertThat(report(classic("shop", COUNTS)).isPending()).isTrue();

        time.advance(Duration.ofMinutes(10).toMillis());
        assertThat(report(classic("shop", COUNTS)).isPending()).isFalse();
    }

    @Test
    void a_slow_broker_is_asked_for_its_sizes_less_and_less_often() {
        brokers.errors.put("sizes", new TimeoutException());

        diagnose(classic("shop", COUNTS).build(), 720);

        assertThat(brokers.asked).filteredOn(new Batch("sizes", 1)::equals).hasSizeBetween(6, 10);
    }

    @Test
    void unread_records_of_a_compacted_topic_do_not_expire() {
        brokers.configs.put("in-shop", config("cleanup.policy=compact"));

        assertThat(kinds(behind("shop", Duration.ofDays(9), 1))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0.5, true", "1, true", "2, false"})
    void an_application_that_catches_up_in_time_loses_nothing(double consumedPerSecond, boolean atRisk) {
        Application.Builder shop = behind("shop", Duration.ofDays(5), 1);
        PartitionOffsets known = shop.build().offsets().partitions().get(0);
        shop.offsets(Offsets.group(new PartitionBuilder(known.name(), PartitionState.BEHIND)
                .commit(known.commit())
                .log(known.log())
                .backlog(known.backlog())
                .trend(Optional.of(new PartitionOffsets.Trend(Duration.ofHours(1), 1, consumedPerSecond)))
                .build()));

        assertThat(kinds(shop).contains(Kind.UNREAD_RECORDS_EXPIRE)).isEqualTo(atRisk);
    }

    @Test
    void a_large_store_is_a_risk_unless_it_has_standbys() {
        brokers.configs.put(COUNTS, config("cleanup.policy=compact"));
        brokers.bytes.put(new TopicPartition(COUNTS, 0), 60_000_000_000L);

        assertThat(report(classic("shop", COUNTS)).risks())
                .extracting(Risk::title)
                .containsExactly("A failover would take about 20 min");
        assertThat(kinds(classic("shop", COUNTS).membership(members(Protocol.CLASSIC, List.of("0_1")))))
                .isEmpty();
    }

    @Test
    void topics_that_may_belong_to_others_are_never_called_unused() {
        String generated = "shop-KSTREAM-AGGREGATE-STATE-STORE-0000000003-repartition";
        List.of(
                        COUNTS,
                        generated,
                        "shop-old-changelog",
                        "shop-eu-old-changelog",
                        "shop-eu-KSTREAM-REDUCE-STATE-STORE-0000000001-changelog",
                        "shops-old-changelog",
                        "shop-out")
                .forEach(topic -> brokers.configs.put(topic, config("cleanup.policy=compact")));

        RiskReport report = report(classic("shop", COUNTS));

        assertThat(report.risks()).singleElement().satisfies(risk -> {
            assertThat(risk.topics()).containsExactly(generated);
            assertThat(risk.text()).contains("goes by the name", "only copy");
            assertThat(risk.command()).isEqualTo(ShellCommand.SHOW_END_OFFSETS.with(generated));
        });
        assertThat(report.notChecked()).flatExtracting(NotChecked::topics).containsExactly("shop-old-changelog");
    }

    @Test
    void a_topic_that_another_application_reads_is_not_unused() {
        String old = "shop-KSTREAM-REDUCE-STATE-STORE-0000000001-changelog";
        brokers.configs.put(old, config("cleanup.policy=compact"));
        Application shop = classic("shop").build();
        assertThat(kinds(classic("shop"))).containsExactly(Kind.UNUSED_TOPICS);

        checks.note(classic("reader")
                .offsets(Offsets.group(Offsets.partition(old, 0, 1, 1, NOW, NOW)))
                .build());
        diagnose(shop, 1);

        assertThat(checks.report(shop).risks()).isEmpty();
    }

    @Test
    void a_changelog_that_only_has_the_prefix_may_belong_to_somebody_else() {
        Membership members = members(Protocol.CLASSIC, List.of());
        var group = new DiscoveredGroup(
                NOW, members, Optional.of(NOW), Optional.empty(), Optional.empty(), List.of(), List.of(COUNTS));

        assertThat(report(Application.builder("shop", NOW).membership(members).discovered(Optional.of(group)))
                        .risks()
                        .get(0)
                        .text())
                .contains("goes by the name of " + COUNTS);
        assertThat(report(classic("shop", COUNTS)).risks().get(0).text()).doesNotContain("by the name");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        cleanup.policy=compact | retention.ms=5                            | retention.ms=-1                           | true
        cleanup.policy=compact | retention.ms=-1 retention.bytes=9         | retention.bytes=-1                        | true
        retention.ms=172800000 | retention.ms=2592000000 retention.bytes=9 | retention.bytes=-1                        | false
        retention.ms=172800000 | retention.ms=5 retention.bytes=9          | retention.bytes=-1,retention.ms=172800000 | true
        """)
    void a_fix_only_raises_the_limits_that_are_too_low(
            String asked, String actual, String fix, boolean losesWhenTrimmed) {
        brokers.configs.put(COUNTS, config(actual));
        brokers.requested.put("shop", new RequestedTopics(Map.of(COUNTS, CleanupPolicy.of(config(asked))), Set.of()));
        Application.Builder shop = Application.builder("shop", NOW).membership(members(Protocol.STREAMS, List.of()));

        Risk risk = report(shop).risks().get(0);

        assertThat(risk.command().orElseThrow()).endsWith("--add-config " + fix);
        assertThat(risk.text()).contains(actual.substring(actual.indexOf(' ') + 1), "disk space");
        assertThat(checks.provesLoss(shop.build(), gap(OffsetBreak.Cause.TRIMMED)))
                .isEqualTo(losesWhenTrimmed);
    }

    private static OffsetBreak gap(OffsetBreak.Cause cause) {
        return new OffsetBreak(COUNTS, 0, cause, OffsetBreak.Effect.MISSING, 0, 9, 9, NOW, NOW);
    }

    @ParameterizedTest
    @CsvSource({"-1, true", "1, false"})
    void a_changelog_may_end_before_writes_that_only_its_leader_has_acknowledged(int acks, boolean isLoss) {
        clients = ClientSettings.wroteWith(new ClientSettings.Acks(acks, NOW));

        assertThat(checks.provesLoss(classic("shop", COUNTS).build(), gap(OffsetBreak.Cause.TRUNCATED)))
                .isEqualTo(isLoss);
    }

    @Test
    void no_command_makes_writes_fail_when_one_of_two_replicas_restarts() {
        brokers.configs.put(COUNTS, config("cleanup.policy=compact min.insync.replicas=1"));
        brokers.replicas = 2;

        assertThat(report(classic("shop", COUNTS)).risks())
                .extracting(Risk::command)
                .containsExactly(ShellCommand.DESCRIBE_TOPIC.with(COUNTS));
    }

    @Test
    void the_name_of_a_group_stays_text() {
        String name = "x'; rm -rf $HOME\n";
        Membership empty = members(Protocol.CLASSIC, List.of()).withoutMembers();

        assertThat(report(behind(name, Duration.ZERO, 0)
                                .membership(empty)
                                .offsets(Offsets.group(Offsets.partition("in", 0, 1, 1, NOW.minusSeconds(90), NOW))))
                        .risks())
                .singleElement()
                .satisfies(risk -> {
                    assertThat(risk.title()).isEqualTo("The committed offsets expire within 7 days");
                    assertThat(risk.command().orElseThrow()).endsWith("--group 'x'\\''; rm -rf $HOME?'");
                });
    }

    @Test
    void a_group_whose_members_cannot_reach_their_broker_is_not_told_to_start() {
        Application.Builder shop = behind("shop", Duration.ZERO, 0)
                .membership(members(Protocol.CLASSIC, List.of()).withoutMembers())
                .offsets(Offsets.group(Offsets.partition("in", 0, 1, 1, NOW.minusSeconds(90), NOW)));
        assertThat(kinds(shop)).containsExactly(Kind.OFFSETS_EXPIRE);

        var outage = new Span(NOW.minusSeconds(80), NOW, Activity.WAITING_FOR_BROKER, OptionalInt.of(1));
        assertThat(kinds(shop.activity(new GroupActivity(List.of(), List.of(), Optional.of(outage), Optional.empty()))))
                .isEmpty();
    }

    @Test
    void a_sidecar_never_lists_the_whole_cluster_and_asks_little() {
        checks = checks(Mode.SIDECAR, HeapShare.unlimited());

        diagnose(classic("shop", COUNTS).build(), 120);

        assertThat(brokers.asked)
                .extracting(Batch::subject)
                .containsOnly("brokers", "settings", "replicas")
                .hasSizeLessThan(15);
    }

    @Test
    void the_number_of_batches_does_not_grow_with_the_applications() {
        List<Application> all = IntStream.range(0, 500)
                .mapToObj(i -> behind("app" + i, Duration.ofMinutes(1), 40)
                        .topology(classic("", "app" + i + "-counts-changelog")
                                .build()
                                .topology())
                        .build())
                .toList();

        assertThat(RiskChecks.checkOnce(brokers, all, clock).values())
                .hasSize(500)
                .allMatch(report -> report.losesData() && report.notChecked().isEmpty());
        assertThat(brokers.asked)
                .containsExactlyInAnyOrder(
                        new Batch("brokers", 1),
                        new Batch("settings", 1_000),
                        new Batch("replicas", 500),
                        new Batch("ages", 20_000),
                        new Batch("names", 1),
                        new Batch("sizes", 1));
    }

    @Test
    void the_latest_setting_of_a_client_counts_whichever_proxy_has_seen_it() {
        ClientSettings before = ClientSettings.wroteWith(new ClientSettings.Acks(1, NOW))
                .and(ClientSettings.readUncommitted("in", NOW));
        ClientSettings after = ClientSettings.wroteWith(new ClientSettings.Acks(-1, NOW.plusSeconds(1)))
                .and(ClientSettings.readCommitted(NOW.plusSeconds(1)));
        clients = before;
        Application.Builder shop = classic("shop").offsets(Offsets.group(Offsets.partition("in", 0, 1, 1, NOW, NOW)));
        assertThat(kinds(shop)).containsExactly(Kind.WEAK_ACKS, Kind.READS_UNCOMMITTED);

        clients = after.and(before);

        assertThat(clients).isEqualTo(before.and(after).and(after));
        assertThat(kinds(shop)).isEmpty();
    }
}
