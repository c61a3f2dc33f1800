package dev.topoxy.monitor.observe.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.sasl.LoginSettings;
import dev.topoxy.core.tls.Secret;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends queries over real connections. The second broker coordinates the group {@code far}, and the first all others. */
@Tag("long")
class AdminQueriesTest {

    private static final Duration SLOW = Duration.ofMillis(2_500);

    private final Map<String, Integer> coordinators = new ConcurrentHashMap<>(Map.of("far", 1));
    private final List<SocketBroker> cluster = new CopyOnWriteArrayList<>();
    private final SocketBroker first = new SocketBroker(cluster, group -> coordinators.getOrDefault(group, 0));
    private final SocketBroker second = new SocketBroker(cluster, group -> coordinators.getOrDefault(group, 0));
    private final AtomicLong nanos = new AtomicLong();
    private final AdminConnection connection = new AdminConnection("main", Duration.ofSeconds(5), nanos::get);
    private final BrokerQueries queries = new AdminQueries(connection);

    AdminQueriesTest() throws IOException {
        connection.configure(Optional.of(KafkaAccess.plain(first.address())));
    }

    @AfterEach
    void stop() throws IOException {
        connection.close();
        first.close();
        second.close();
    }

    private static Map<String, Set<TopicPartition>> allOf(String... groups) {
        return Stream.of(groups).collect(Collectors.toMap(group -> group, group -> Set.of()));
    }

    private void connectToBoth() {
        await().untilAsserted(() ->
                assertThat(queries.commits(allOf("near", "far")).values()).hasSize(2));
    }

    private long count(ApiKeys api) {
        return cluster.stream()
                .flatMap(broker -> broker.requests.stream())
                .filter(api::equals)
                .count();
    }

    @Test
    void a_slow_broker_only_gets_the_requests_that_no_other_broker_can_answer() {
        connectToBoth();
        second.delay = SLOW;
        assertThat(queries.commits(allOf("near", "far")).late()).containsExactly("far");

        second.requests.clear();
        for (int i = 0; i < 20; i++) {
            assertThat(queries.commits(allOf("new-" + i)).values()).hasSize(1);
        }
        assertThat(second.requests).isEmpty();
    }

    @Test
    void a_bootstrap_server_that_hangs_is_passed_over() {
        second.delay = Duration.ofHours(1);
        connection.configure(Optional.of(KafkaAccess.plain(second.address() + "," + first.address())));
        await().atMost(Duration.ofMinutes(1)).pollDelay(Duration.ZERO).until(() -> {
            connection.close();
            assertThat(queries.commits(allOf("near")).values()).hasSize(1);
            return second.connections.get() > 0;
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_coordinator_is_only_looked_up_again_when_it_has_moved(boolean isShareGroup) {
        connectToBoth();
        long lookups = count(ApiKeys.FIND_COORDINATOR);
        assertThat(offsetsOf("far", isShareGroup).values()).hasSize(1);
        assertThat(count(ApiKeys.FIND_COORDINATOR)).isEqualTo(lookups);

        coordinators.put("far", 0);
        assertThat(offsetsOf("far", isShareGroup).values()).hasSize(1);
        assertThat(count(ApiKeys.FIND_COORDINATOR)).isEqualTo(lookups + 1);
    }

    private Answers<String, ?> offsetsOf(String group, boolean isShareGroup) {
        return isShareGroup ? queries.shareOffsets(allOf(group)) : queries.commits(allOf(group));
    }

    @Test
    void a_group_is_found_at_its_next_coordinator_when_the_last_one_hangs() {
        connectToBoth();
        second.delay = Duration.ofHours(1);
        coordinators.put("far", 0);
        assertThat(queries.within(SLOW).commits(allOf("far")).timedOut()).containsExactly("far");
        assertThat(queries.commits(allOf("far")).values()).hasSize(1);
    }

    @Test
    void a_query_that_times_out_keeps_the_connection_to_a_broker_that_is_known_to_be_slow() {
        connectToBoth();
        second.delay = SLOW;
        queries.commits(allOf("far"));
        int connections = second.connections.get();

        assertThat(queries.within(SLOW.dividedBy(2)).commits(allOf("far")).values())
                .hasSize(1);
        assertThat(second.connections).hasValue(connections);
    }

    /** Connecting takes four requests and 10 s, which is longer than any timeout of the connection. */
    @Test
    void the_first_query_waits_until_a_slow_broker_is_connected() {
        cluster.remove(second);
        first.delay = SLOW;
        assertThat(queries.commits(allOf("near")).values()).hasSize(1);
    }

    /** The login and the first request take 10 s, which is longer than any timeout of the connection. */
    @Test
    void a_slow_login_is_not_blamed_on_the_settings_and_goes_on_after_a_timeout() {
        cluster.remove(second);
        first.delay = SLOW;
        connection.configure(Optional.of(KafkaAccess.plain(first.address())
                .withLogin(new LoginSettings.Password("PLAIN", "topoxy", Secret.of("secret")))));
        assertThat(queries.commits(allOf("near")).wasAsked()).isFalse();
        assertThat(queries.whyUnavailable().orElseThrow()).doesNotContain("doctor");

        first.delay = Duration.ZERO;
        nanos.addAndGet(Duration.ofSeconds(10).toNanos());
        assertThat(queries.commits(allOf("near")).values()).hasSize(1);
        assertThat(count(ApiKeys.SASL_AUTHENTICATE))
                .as("the logins at the bootstrap server and at the broker")
                .isEqualTo(2);
    }

    @Test
    void an_address_that_never_responds_is_blamed_on_the_settings_in_the_end() {
        first.delay = Duration.ofHours(1);
        try (var impatient = new AdminConnection("main", Duration.ofSeconds(1), nanos::get)) {
            impatient.configure(Optional.of(KafkaAccess.plain(first.address())));
            await().pollInSameThread().untilAsserted(() -> {
                nanos.addAndGet(Duration.ofSeconds(10).toNanos());
                new AdminQueries(impatient).commits(allOf("near"));
                assertThat(impatient.whyUnavailable().orElseThrow()).contains("doctor");
            });
        }
    }

    @Test
    void a_huge_response_only_costs_its_connection() {
        connectToBoth();
        int connections = first.connections.get();
        first.isNextHuge = true;
        assertThat(queries.commits(allOf("near")).values()).hasSize(1);
        assertThat(first.connections).hasValue(connections + 1);
    }
}
