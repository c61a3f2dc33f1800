package dev.topoxy.monitor.judge.risk;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.coordinator.version.ObservedTopologyState;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.testkit.ManualClock;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.risk.Risk.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.Fleets;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.StubbedTopics;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The checks of risks in front of stubbed brokers. {@code RisksIT} shows that the losses are real. */
abstract class RiskFixture {

    static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    static final String COUNTS = "shop-counts-changelog";

    final StubbedTopics brokers = new StubbedTopics();
    final ManualClock time = new ManualClock();
    final ModelClock clock = Clocks.of(() -> TimeUnit.MILLISECONDS.toNanos(time.getAsLong()), this::wallTime);
    ClientSettings clients = ClientSettings.NONE;
    RiskChecks checks = checks(Mode.GATEWAY, HeapShare.unlimited());

    final RiskChecks checks(Mode mode, HeapShare share) {
        Fleet alone = Fleets.of(new GroupRegistry(share, clock::nanoTime, clock));
        return new RiskChecks("main", mode, alone, brokers, any -> clients, share, Clocks.inline(clock));
    }

    Instant wallTime() {
        return NOW;
    }

    static Membership members(Protocol protocol, List<String> standbys) {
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

    static Application.Builder classic(String name, String... changelogs) {
        var topology = new PartialTopology(List.of(), List.of(changelogs), true, List.of(), List.of(), true);
        return Application.builder(name, NOW)
                .membership(members(Protocol.CLASSIC, List.of()))
                .topology(new ObservedTopologyState(
                        Optional.of(topology), NOW, Optional.empty(), Optional.empty(), List.of()));
    }

    static Map<String, String> config(String text) {
        return Arrays.stream(text.split(" +", -1))
                .map(each -> each.split("=", -1))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    static ApplicationTopics topicsOf(Application application, RiskChecks checks) {
        return TopicDirectory.withoutStore(application, checks.requestedTopics(application.name(), Instant.MIN));
    }

    List<Problem> inspect(Application application) {
        return checks.inspect(application, topicsOf(application, checks), List.of());
    }

    void diagnose(Application application, int times) {
        for (int i = 0; i < times; i++) {
            inspect(application);
            checks.askBrokers();
            time.advance(Application.INTERVAL.toMillis());
        }
    }

    RiskReport report(Application.Builder builder) {
        diagnose(builder.build(), 2);
        return reportNow(builder.build());
    }

    /** Returns the report without a further diagnosis. */
    RiskReport reportNow(Application application) {
        return checks.report(application, topicsOf(application, checks));
    }

    List<Kind> kinds(Application.Builder builder) {
        return report(builder).risks().stream().map(Risk::kind).toList();
    }

    /** The first unread record is this old, and ten days of records wait. */
    Application.Builder behind(String name, Duration age, int partitions) {
        brokers.firstRecord = NOW.minus(age).minusSeconds(100);
        return classic(name)
                .offsets(Offsets.group(IntStream.range(0, partitions)
                        .mapToObj(i -> Offsets.partition("in-" + name, i, 100, 864_000, NOW.minusSeconds(60), NOW))
                        .toArray(PartitionOffsets[]::new)));
    }
}
