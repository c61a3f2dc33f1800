package dev.topoxy.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.event.PauseReason;
import dev.topoxy.core.event.RelayListener;
import dev.topoxy.core.event.Side;
import dev.topoxy.core.limit.AggregationBudget;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.wire.FrameDecoder;
import dev.topoxy.core.wire.FrameRouter;
import dev.topoxy.core.wire.FrameSink;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Uses a simulated clock that only the tests advance. */
class StalledRequestTimeoutTest {

    private static final byte[] FRAME = Frames.opaqueRequest(1, 0, 7, 100);

    private final List<String> stalled = new ArrayList<>();
    private final AggregationBudget budget = new AggregationBudget(10);
    private final FrameDecoder framer = FrameDecoder.forRequests(10_000, new Discarding());
    private final EmbeddedChannel channel = new EmbeddedChannel(framer);
    private final FlowControl flowControl = new FlowControl(channel, Side.CLIENT, RelayListener.NONE);
    private final AggregationBudget.Share share = budget.share(() -> {});
    private final StalledRequestTimeout watch = new StalledRequestTimeout(
            channel.eventLoop(), Duration.ofSeconds(30), framer, flowControl, share, stalled::add);

    StalledRequestTimeoutTest() {
        channel.freezeTime();
    }

    @AfterEach
    void release() {
        watch.release();
        channel.finishAndReleaseAll();
    }

    private void receive(int from, int to) {
        channel.writeInbound(Unpooled.copiedBuffer(FRAME, from, to - from));
        watch.bytesRead();
    }

    private void aggregate(int bytes) {
        flowControl.set(PauseReason.AGGREGATION_FULL, !share.resize(bytes));
    }

    private void seconds(int count) {
        for (int i = 0; i < count; i++) {
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runScheduledPendingTasks();
        }
    }

    @Test
    void a_client_that_stops_in_the_middle_of_a_request_is_reported() {
        receive(0, 50);
        seconds(29);
        assertThat(stalled).isEmpty();
        seconds(1);
        assertThat(stalled)
                .containsExactly("the client sent nothing for 30000 ms in the middle of a request"
                        + " (limits.request.stall.timeout.ms)");
    }

    @Test
    void a_request_begins_with_the_first_byte_of_its_size_field() {
        receive(0, 1);
        seconds(30);
        assertThat(stalled).hasSize(1);
    }

    @Test
    void no_timer_runs_between_requests() {
        receive(0, FRAME.length);
        assertThat(channel.runScheduledPendingTasks())
                .as("time until the next timer")
                .isEqualTo(-1);
    }

    @Test
    void a_slow_request_may_continue_as_long_as_bytes_arrive() {
        for (int at = 0; at < FRAME.length; at++) {
            receive(at, at + 1);
            seconds(29);
        }
        assertThat(stalled).isEmpty();
    }

    @Test
    void time_during_which_the_proxy_does_not_read_is_not_counted() {
        receive(0, 50);
        flowControl.set(PauseReason.OTHER_SIDE_FULL, true);
        seconds(3000);
        flowControl.set(PauseReason.OTHER_SIDE_FULL, false);
        seconds(29);
        assertThat(stalled).isEmpty();
        seconds(60);
        assertThat(stalled).hasSize(1);
    }

    @Test
    void a_slow_request_that_blocks_memory_for_other_connections_is_reported_at_once() {
        receive(0, 20);
        aggregate(1000);
        budget.share(() -> {}).resize(1000);
        receive(20, 30);
        seconds(1);
        assertThat(stalled)
                .singleElement()
                .asString()
                .contains("while other connections waited for memory (limits.queued.max.request.bytes)");
    }

    @Test
    void a_client_that_does_not_read_its_responses_cannot_keep_memory_from_others() {
        receive(0, 20);
        aggregate(1000);
        budget.share(() -> {}).resize(1000);
        flowControl.set(PauseReason.OWN_SIDE_FULL, true);
        seconds(1);
        assertThat(stalled).hasSize(1);
    }

    @Test
    void a_slow_request_that_waits_for_memory_is_not_reported() {
        budget.share(() -> {}).resize(1000);
        receive(0, 20);
        aggregate(1000);
        seconds(3000);
        assertThat(stalled).isEmpty();
    }

    private static final class Discarding implements FrameRouter {
        @Override
        public FrameSink route(ByteBuf bytes, int index, int frameBytes) {
            return (part, last) -> part.release();
        }
    }
}
