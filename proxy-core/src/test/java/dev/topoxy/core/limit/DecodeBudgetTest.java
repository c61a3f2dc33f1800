package dev.topoxy.core.limit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.testkit.AllocationMeter;
import dev.topoxy.core.testkit.RandomMessage;
import dev.topoxy.core.wire.MalformedFrameException;
import dev.topoxy.core.wire.Messages;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DecodeBudgetTest {

    private static final int SEEDS = 400;
    private static final int EMPTY_MESSAGE = 2048;

    private final HeapShare share = HeapShare.ofBytes(256_000);
    private final DecodeBudget budget = new DecodeBudget(share);

    private DecodeBudget.Reservation reserve(long cost) {
        return budget.newAccount().reserve(cost, true);
    }

    private static boolean granted(DecodeBudget.Reservation reservation) {
        return reservation.granted().isDone();
    }

    @Test
    void empty_elements_are_estimated_at_many_times_their_encoded_size() {
        ByteBuf empties = Unpooled.wrappedBuffer(new byte[1000]);
        ByteBuf text = Unpooled.wrappedBuffer("x".repeat(1000).getBytes(StandardCharsets.US_ASCII));
        assertThat(DecodeBudget.cost(empties)).isEqualTo(104_000);
        assertThat(DecodeBudget.cost(text)).isEqualTo(8_000);
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "API_VERSIONS",
                "SASL_HANDSHAKE",
                "SASL_AUTHENTICATE",
                "DELETE_GROUPS",
                "STREAMS_GROUP_HEARTBEAT",
                "STREAMS_GROUP_DESCRIBE",
                "STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE"
            })
    @Tag("long")
    void a_decoded_message_is_not_larger_than_estimated(ApiKeys api) {
        for (short version = api.oldestVersion(); version <= api.latestVersion(); version++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                ByteBuf body = RandomMessage.of(api.messageType.requestSchemas()[version], seed);
                short ofVersion = version;
                AllocationMeter.assertTakesAtMost(
                        DecodeBudget.cost(body) + EMPTY_MESSAGE,
                        MalformedFrameException.class,
                        () -> Messages.read(api.messageType.newRequest(), body.readerIndex(0), ofVersion));
            }
        }
    }

    @Test
    void a_request_waits_until_enough_heap_is_released() {
        DecodeBudget.Reservation first = reserve(200_000);
        DecodeBudget.Reservation second = reserve(100_000);
        assertThat(granted(first)).isTrue();
        assertThat(granted(second)).isFalse();
        assertThat(budget.waiting()).isEqualTo(1);

        first.release();
        assertThat(granted(second)).isTrue();
        second.release();
        assertThat(share.used()).isZero();
        assertThat(budget.waiting()).isZero();
    }

    @Test
    void smaller_requests_overtake_a_waiting_large_one_a_limited_number_of_times() {
        DecodeBudget.Reservation held = reserve(100_000);
        DecodeBudget.Reservation large = reserve(200_000);
        int passed = 0;
        for (DecodeBudget.Reservation next = reserve(10_000); granted(next); next = reserve(10_000)) {
            next.release();
            passed++;
        }
        assertThat(passed).isEqualTo(25);
        assertThat(granted(large)).isFalse();

        held.release();
        assertThat(granted(large)).isTrue();
    }

    @Test
    void a_waiting_request_is_removed_when_its_connection_ends() {
        reserve(100_000);
        DecodeBudget.Reservation gone = reserve(200_000);
        DecodeBudget.Reservation next = reserve(100_000);
        while (granted(next)) {
            next.release();
            next = reserve(100_000);
        }

        gone.release();
        assertThat(granted(next)).isTrue();
        assertThat(granted(gone)).isFalse();
    }

    @Test
    void part_of_the_budget_is_reserved_for_small_requests() {
        assertThat(granted(reserve(224_000))).isTrue();
        assertThat(granted(reserve(20_000))).isFalse();
        assertThat(granted(reserve(1_000))).isTrue();
    }

    @Test
    void a_connection_with_several_requests_gets_at_most_a_quarter_of_the_budget() {
        DecodeBudget.Account connection = budget.newAccount();
        DecodeBudget.Reservation large = connection.reserve(100_000, true);
        DecodeBudget.Reservation next = connection.reserve(20_000, true);
        assertThat(granted(large)).isTrue();
        assertThat(granted(next)).isFalse();
        assertThat(granted(reserve(100_000))).as("another connection").isTrue();

        large.release();
        assertThat(granted(next)).isTrue();
    }

    @Test
    void all_unauthenticated_clients_together_get_a_quarter_of_the_budget() {
        assertThat(budget.canHold(64_001, false)).isFalse();
        DecodeBudget.Reservation unauthenticated = budget.newAccount().reserve(40_000, false);
        assertThat(granted(unauthenticated)).isTrue();
        assertThat(granted(budget.newAccount().reserve(40_000, false))).isFalse();
        assertThat(granted(reserve(160_000))).as("an authenticated client").isTrue();
    }

    @Test
    void a_small_request_never_waits_if_it_is_the_only_one_of_its_connection() {
        reserve(224_000);
        while (granted(budget.newAccount().reserve(1_000 + 4_096, true))) {}
        DecodeBudget.Account connection = budget.newAccount();
        assertThat(granted(connection.reserve(4_096, false))).isTrue();
    }

    @Test
    void a_request_larger_than_the_budget_is_rejected() {
        assertThat(budget.canHold(224_000, true)).isTrue();
        assertThat(budget.canHold(224_001, true)).isFalse();
    }
}
