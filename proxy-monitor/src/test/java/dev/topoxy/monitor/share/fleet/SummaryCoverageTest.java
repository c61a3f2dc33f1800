package dev.topoxy.monitor.share.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.share.transport.GroupSubscription;
import dev.topoxy.monitor.testkit.Fleets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SummaryCoverageTest {

    private static final Set<String> OWN = Set.of("shop");

    private final AtomicLong nanos = new AtomicLong();

    private SummaryCoverage coverage(Mode mode) {
        return new SummaryCoverage(mode, Duration.ofSeconds(10), nanos::get);
    }

    /** Reads what is wanted for some time, as the reader of the topic would. */
    private void read(SummaryCoverage coverage, long seconds) {
        for (int i = 0; i < seconds; i++) {
            coverage.receiving(coverage.subscription(() -> OWN));
            nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        }
    }

    @Test
    void a_gateway_has_all_summaries_after_an_interval_without_a_gap() {
        SummaryCoverage gateway = coverage(Mode.GATEWAY);
        assertThat(gateway.subscription(() -> OWN)).isEqualTo(GroupSubscription.ALL);
        read(gateway, 10);
        assertThat(gateway.whyIncomplete(true)).get().asString().contains("still arriving");
        read(gateway, 3);
        assertThat(gateway.whyIncomplete(true)).isEmpty();

        nanos.addAndGet(Duration.ofSeconds(16).toNanos());
        assertThat(gateway.whyIncomplete(false)).get().asString().contains("do not arrive");
        read(gateway, 10);
        assertThat(gateway.whyIncomplete(true)).isPresent();
        read(gateway, 3);
        assertThat(gateway.whyIncomplete(true)).isEmpty();
    }

    @Test
    void a_sidecar_reads_all_groups_only_for_a_while_after_someone_has_asked() {
        SummaryCoverage sidecar = coverage(Mode.SIDECAR);
        read(sidecar, 60);
        assertThat(sidecar.subscription(() -> OWN)).isEqualTo(GroupSubscription.in(OWN));
        assertThat(sidecar.whyIncomplete(false)).isEmpty();

        sidecar.demandAll();
        assertThat(sidecar.whyIncomplete(true)).get().asString().contains("only while someone asks");
        // An interval, and the wait of a fetch.
        read(sidecar, 14);
        assertThat(sidecar.whyIncomplete(true)).isPresent();
        assertThat(sidecar.whyIncomplete(false)).isEmpty();
        read(sidecar, 3);
        assertThat(sidecar.whyIncomplete(true)).isEmpty();

        read(sidecar, SummaryCoverage.DEMAND.toSeconds() - 10);
        assertThat(sidecar.subscription(() -> OWN)).isEqualTo(GroupSubscription.in(OWN));
        assertThat(sidecar.whyIncomplete(true)).isPresent();
        assertThat(sidecar.whyIncomplete(false)).isEmpty();
    }

    @Test
    void a_sidecar_waits_for_the_summaries_of_a_group_that_is_new_to_it() {
        SummaryCoverage sidecar = coverage(Mode.SIDECAR);
        read(sidecar, 60);

        sidecar.receiving(GroupSubscription.in(Set.of("shop", "new")));

        assertThat(sidecar.whyIncomplete(false)).isPresent();
    }

    @Test
    void a_sidecar_that_shows_only_its_own_groups_never_reads_all() {
        SummaryCoverage sidecar = coverage(Mode.SIDECAR);
        Fleet fleet = Fleets.of(new GroupRegistry(HeapShare.unlimited(), nanos::get, InstantSource.system()));
        fleet.readWith(sidecar);
        fleet.showOwnGroupsOnly();
        read(sidecar, 60);

        fleet.demandAll();
        fleet.demand("foreign");

        assertThat(fleet.whyGroupsAreMissing()).isEmpty();
        assertThat(fleet.whyMembersAreMissing("foreign")).isEmpty();
        assertThat(sidecar.subscription(() -> OWN)).isEqualTo(GroupSubscription.in(OWN));
    }
}
