package dev.topoxy.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.Request;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class BrokerConnectionTest {

    @Test
    void the_correlation_ids_of_the_proxy_wrap_around() {
        EmbeddedChannel channel = new EmbeddedChannel();
        BrokerConnection broker = new BrokerConnection(
                channel, new HostPort("broker", 9092), new HostPort("127.0.0.1", 9092), Integer.MAX_VALUE - 1);
        channel.pipeline().addLast(broker.decoder());
        for (int id : new int[] {Integer.MAX_VALUE - 1, Integer.MAX_VALUE, Integer.MIN_VALUE, Integer.MIN_VALUE + 1}) {
            CompletableFuture<ApiMessage> filterResponse =
                    broker.send(new ListGroupsRequestData(), (short) 4, "client", frameBytes -> true);
            ByteBuf sent = channel.readOutbound();
            Request request = new Request(ByteBufUtil.getBytes(sent));
            sent.release();
            assertThat(request.correlationId()).isEqualTo(id);
            channel.writeInbound(
                    Unpooled.wrappedBuffer(Frames.response(4, request.correlationId(), new ListGroupsResponseData())));
            assertThat(filterResponse).isCompleted();
        }
    }

    @Test
    void the_request_of_a_filter_is_pending_while_the_next_login_waits_for_its_response() {
        EmbeddedChannel channel = new EmbeddedChannel();
        BrokerConnection broker =
                new BrokerConnection(channel, new HostPort("broker", 9092), new HostPort("127.0.0.1", 9092), 1);
        channel.pipeline().addLast(broker.decoder());
        CompletableFuture<ApiMessage> response =
                broker.send(new ListGroupsRequestData(), (short) 4, "client", frameBytes -> true);
        CompletableFuture<Void> reservation = broker.reserve();

        assertThat(broker.hasPendingFilterRequests()).isTrue();

        channel.writeInbound(Unpooled.wrappedBuffer(Frames.response(4, 1, new ListGroupsResponseData())));
        broker.checkReservation();
        assertThat(response).isCompleted();
        assertThat(reservation).isCompleted();
        assertThat(broker.hasPendingFilterRequests()).isFalse();
        channel.finishAndReleaseAll();
    }
}
