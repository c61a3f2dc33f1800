package dev.topoxy.filters.description.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.PluginLoadException;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.Outcomes;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.testkit.TestPushes;
import dev.topoxy.filters.testkit.TestServices;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which instance is asked for its description, with a built-in store. */
class PushRequestsTest {

    private static final TopologyVersion TOPOLOGY = new TopologyVersion("g", 0, new Uuid(1, 1));

    private final AtomicLong now = new AtomicLong();
    private final TopologyDescriptionService store = TestServices.open(TopologyDescriptionSettings.memory());
    private final TestPushes members = new TestPushes(store, now::get);

    PushRequestsTest() throws PluginLoadException {}

    @AfterEach
    void close() {
        store.close();
    }

    private void start(String member) {
        assertThat(members.join(TOPOLOGY, member)).isTrue();
        push(member);
    }

    private void push(String member) {
        Outcomes.stored(members.push(TOPOLOGY, member, Descriptions.withProcessor(member)));
    }

    private void passBackoff() {
        now.addAndGet(Duration.ofSeconds(36).toNanos());
    }

    @Test
    void a_new_instance_whose_request_is_lost_is_asked_again_and_no_other_one() {
        start("v1");
        assertThat(members.join(TOPOLOGY, "v2")).isTrue();
        assertThat(members.asks(TOPOLOGY, "v2")).isFalse();

        passBackoff();
        assertThat(members.asks(TOPOLOGY, "v1")).isFalse();
        assertThat(members.asks(TOPOLOGY, "v2")).isTrue();
        push("v2");

        assertThat(store.getTopology(TestClient.ALICE, TOPOLOGY).join()).contains(Descriptions.withProcessor("v2"));
        now.addAndGet(Duration.ofMinutes(30).toNanos());
        assertThat(members.asks(TOPOLOGY, "v2")).isFalse();
    }

    @Test
    void a_member_that_repeats_its_join_is_asked_at_once_unless_it_has_pushed() {
        start("v1");
        assertThat(members.join(TOPOLOGY, "v2")).isTrue();
        start("v2");
        assertThat(members.join(TOPOLOGY, "v2")).isFalse();
    }

    @Test
    void instances_that_start_a_group_are_asked_one_after_the_other() {
        assertThat(members.join(TOPOLOGY, "v1")).isTrue();
        assertThat(members.join(TOPOLOGY, "v2")).isFalse();
        push("v1");
        assertThat(members.asks(TOPOLOGY, "v1")).isFalse();
        assertThat(members.asks(TOPOLOGY, "v2")).isTrue();
    }

    @Test
    void an_instance_that_never_pushes_does_not_keep_a_lost_description_from_being_requested() {
        start("v1");
        members.join(TOPOLOGY, "silent");
        store.deleteTopology(TestClient.ALICE, "g").join();
        passBackoff();
        assertThat(members.asks(TOPOLOGY, "v1")).isTrue();
    }

    @Test
    void a_description_that_was_too_large_is_only_requested_from_a_new_instance() {
        members.join(TOPOLOGY, "v1");
        members.requests.tooLarge(TOPOLOGY, "v1");
        passBackoff();
        assertThat(members.asks(TOPOLOGY, "v1")).isFalse();
        assertThat(members.join(TOPOLOGY, "v2")).isTrue();
    }

    @Test
    void a_rejected_instance_is_not_asked_again_while_a_newer_one_is_silent() {
        members.join(TOPOLOGY, "v1");
        members.join(TOPOLOGY, "v2");
        members.requests.tooLarge(TOPOLOGY, "v1");
        assertThat(members.asks(TOPOLOGY, "v1")).isFalse();
        assertThat(members.asks(TOPOLOGY, "v2")).isTrue();
    }

    @Test
    void a_description_that_was_too_large_is_requested_in_a_new_group_with_the_same_id() {
        members.requests.tooLarge(TOPOLOGY, "v1");
        members.requests.forget("g");
        assertThat(members.asks(TOPOLOGY)).isTrue();
    }
}
