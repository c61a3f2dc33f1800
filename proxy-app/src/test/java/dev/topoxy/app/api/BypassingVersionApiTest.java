package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.model.discovery.DiscoveredGroup;
import dev.topoxy.monitor.model.discovery.DiscoveredGroups;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.testkit.Clocks;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Tests an application that has pushed a description, and whose next version uses no proxy. */
class BypassingVersionApiTest extends AbstractApiTest {

    private static final String CLUSTER = "/api/v1/clusters/main";

    private volatile Optional<DiscoveredGroup> direct = Optional.empty();

    @Override
    protected StubbedModel.Running startModel(TopologyHistory history, LiveMetrics metrics) {
        return new StubbedModel(registry, Clocks.wall(InstantSource.system()))
                .store(history, MAX_DESCRIPTION_BYTES, new TopologySummaryCache(heap.admin(), throttle))
                .discovered(new DiscoveredGroups() {
                    @Override
                    public List<String> ids() {
                        return direct.map(any -> List.of("shop")).orElse(List.of());
                    }

                    @Override
                    public Optional<DiscoveredGroup> find(String groupId) {
                        return direct;
                    }
                })
                .start();
    }

    private void pushAndBypassReading(String input) throws Exception {
        push("shop", new Uuid(1, 1), Described.small("orders", "p", "s", "out"));
        bypassReading(input);
    }

    private void bypassReading(String input, String... changelogsByName) {
        Instant later = Instant.now().plusSeconds(1);
        Membership members = new Membership(
                List.of(Member.builder("member", "client", "10.0.0.1", later).build()),
                List.of(),
                OptionalInt.of(1),
                Optional.of(Protocol.STREAMS),
                Optional.of(GroupKind.STREAMS),
                Optional.empty());
        var topology =
                new PartialTopology(List.of(PartialTopology.Subtopology.reading("0", List.of(input), List.of())));
        if (changelogsByName.length > 0) {
            topology = new PartialTopology(topology.subtopologies(), List.of(), false, List.of(), List.of(), true);
        }
        direct = Optional.of(new DiscoveredGroup(
                later,
                members,
                Optional.of(later),
                Optional.empty(),
                Optional.of(topology),
                List.of(input),
                List.of(changelogsByName)));
        model.diagnose();
    }

    private String state() throws Exception {
        return json(groupPath("shop")).get("state").asText();
    }

    @Test
    void the_description_is_not_current_while_other_topics_run() throws Exception {
        pushAndBypassReading("payments");

        assertThat(state()).isEqualTo("partial");
        assertThat(json(groupPath("shop")).get("reason").asText()).contains("bypass Topoxy");
        assertThat(texts(json(CLUSTER + "/lineage").at("/applications/0/reads")))
                .containsExactly("payments");

        direct = Optional.empty();

        assertThat(state()).isEqualTo("stored");
    }

    @Test
    void with_the_same_topics_it_stays_current_but_proves_no_change_safe() throws Exception {
        pushAndBypassReading("orders");

        JsonNode change = json(CLUSTER + "/topics/out?ifPartitions=9").get("change");

        assertThat(state()).isEqualTo("stored");
        assertThat(change.findValuesAsText("outcome")).containsExactly("unknown");
    }

    @Test
    void a_changelog_whose_name_also_fits_a_longer_id_is_not_taken_for_a_store() throws Exception {
        String generated = "KSTREAM-REDUCE-STATE-STORE-0000000001";
        bypassReading(
                "orders", "shop-totals-changelog", "shop-eu-totals-changelog", "shop-" + generated + "-changelog");

        JsonNode drawing = json(groupPath("shop") + "/drawing");

        assertThat(drawing.get("shapes"))
                .extracting(shape ->
                        shape.get("kind").asText() + " " + shape.path("name").asText())
                .contains("store totals", "store " + generated, "topic shop-eu-totals-changelog")
                .doesNotContain("store eu-totals");
        assertThat(drawing.get("edges").findValuesAsText("inferred")).containsOnlyOnce("true");
        assertThat(json(CLUSTER + "/stores/eu-totals").get("users")).isEmpty();
        assertThat(texts(json(CLUSTER + "/stores/totals").get("users"))).containsExactly("shop");
    }
}
