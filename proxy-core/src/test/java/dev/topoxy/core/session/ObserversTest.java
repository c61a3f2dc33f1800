package dev.topoxy.core.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.MessageObserver;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.tap.Observers;
import dev.topoxy.core.tap.Tap;
import dev.topoxy.core.testkit.AllocationMeter;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import dev.topoxy.core.wire.FrameSink;
import dev.topoxy.core.wire.MalformedFrameException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.junit.jupiter.api.Test;

/** Tests observers and chains of filters in a running relay. */
class ObserversTest extends AbstractFilteredRelayTest {
    private static final HeapShare MEMORY = TestProxy.HEAP.observers();
    private static final short REBALANCING = Errors.REBALANCE_IN_PROGRESS.code();

    private final List<String> seen = new CopyOnWriteArrayList<>();

    private record Heartbeats(BiConsumer<HeartbeatRequestData, HeartbeatResponseData> action)
            implements MessageObserver<HeartbeatRequestData, HeartbeatResponseData> {
        @Override
        public ApiKeys apiKey() {
            return ApiKeys.HEARTBEAT;
        }

        @Override
        public void observe(
                HeartbeatRequestData request, HeartbeatResponseData response, AuthorizableRequestContext client) {
            action.accept(request, response);
        }
    }

    /** Watches the result for each partition of a Produce request. */
    private record Results(Consumer<Exchange> action) implements FieldObserver {
        static final Field TRANSACTION = Field.inRequest(ApiKeys.PRODUCE, "transactional_id");
        static final Field TOPIC = Field.inResponse(ApiKeys.PRODUCE, "responses.name");
        static final Field ERROR = Field.inResponse(ApiKeys.PRODUCE, "responses.partition_responses.error_code");
        static final FieldSelection FIELDS = FieldSelection.of(
                TRANSACTION, TOPIC, ERROR, Field.inResponse(ApiKeys.PRODUCE, "responses.partition_responses"));

        @Override
        public FieldSelection selection() {
            return FIELDS;
        }

        @Override
        public void elementEnded(Field array, Exchange exchange) {
            action.accept(exchange);
        }
    }

    /** Hides the error of a heartbeat from the client. */
    private static final class Forgiving implements Filter<HeartbeatRequestData, HeartbeatResponseData> {
        @Override
        public ApiKeys apiKey() {
            return ApiKeys.HEARTBEAT;
        }

        @Override
        public boolean runsBeforeLogin() {
            return true;
        }

        @Override
        public boolean onlyChangesResponses() {
            return true;
        }

        @Override
        public CompletableFuture<HeartbeatResponseData> handle(HeartbeatRequestData request, Call call) {
            return call.<HeartbeatResponseData>proceed(request).thenApply(response -> response.setErrorCode((short) 0));
        }
    }

    private Observer recorder() {
        return new Heartbeats((request, response) -> seen.add(request.groupId() + " " + response.errorCode()));
    }

    private static Observer vandal() {
        return new Heartbeats((request, response) -> {
            response.setErrorCode((short) 1);
            throw new IllegalStateException("broken");
        });
    }

    private static ScriptedBroker rebalancing() throws IOException {
        return ScriptedBroker.responding(request -> Frames.response(
                VERSION, request.correlationId(), new HeartbeatResponseData().setErrorCode(REBALANCING)));
    }

    private static TestProxy proxy(ScriptedBroker broker, List<Filter<?, ?>> filters, Observer... observers)
            throws IOException {
        return TestProxy.of(List.of(broker.address()), new Feature() {
            @Override
            public List<Filter<?, ?>> filters(ClientConnection connection) {
                return filters;
            }

            @Override
            public List<Observer> observers(ClientConnection connection) {
                return List.of(observers);
            }
        });
    }

    private static byte[] heartbeat(String groupId, int paddingBytes) {
        HeartbeatRequestData heartbeat = new HeartbeatRequestData().setGroupId(groupId);
        heartbeat
                .unknownTaggedFields()
                .add(new RawTaggedField(1000, "x".repeat(paddingBytes).getBytes(StandardCharsets.US_ASCII)));
        return Frames.request(VERSION, 1, heartbeat);
    }

    @Test
    void all_observers_see_a_relayed_exchange_and_none_can_change_or_fail_it() throws Exception {
        try (ScriptedBroker broker = rebalancing();
                TestProxy proxy = proxy(broker, List.of(), recorder(), recorder(), vandal());
                Wire client = proxy.connect()) {
            assertThat(errorOf(client.send(heartbeat(1)).read())).isEqualTo(REBALANCING);

            assertThat(broker.received().frame()).isEqualTo(heartbeat(1));
            assertThat(seen).containsExactly("g 27", "g 27");
        }
    }

    @Test
    void a_request_passes_the_filters_in_order_and_observers_see_what_reaches_the_broker() throws Exception {
        List<Filter<?, ?>> filters = List.of(
                heartbeats((request, call) -> call.proceed(request.setGroupId(request.groupId() + "1"))),
                heartbeats((request, call) -> call.<HeartbeatResponseData>proceed(
                                request.setGroupId(request.groupId() + "2"))
                        .thenApply(response -> response.setThrottleTimeMs(response.errorCode()))));
        try (ScriptedBroker broker = rebalancing();
                TestProxy proxy = proxy(broker, filters, recorder(), vandal());
                Wire client = proxy.connect()) {
            HeartbeatResponseData response = Frames.readResponse(
                    new HeartbeatResponseData(),
                    VERSION,
                    client.send(heartbeat(1)).read());

            assertThat(response)
                    .isEqualTo(new HeartbeatResponseData()
                            .setErrorCode(REBALANCING)
                            .setThrottleTimeMs(REBALANCING));
            assertThat(seen).containsExactly("g12 27");
        }
    }

    @Test
    void field_observers_see_the_response_of_the_broker_behind_a_filter_that_only_changes_responses() throws Exception {
        Field error = Field.inResponse(ApiKeys.HEARTBEAT, "error_code");
        FieldSelection selection = FieldSelection.of(error);
        Observer fields = new FieldObserver() {
            @Override
            public FieldSelection selection() {
                return selection;
            }

            @Override
            public void responseEnded(Exchange exchange) {
                seen.add("field " + exchange.number(error));
            }
        };
        try (ScriptedBroker broker = rebalancing();
                TestProxy proxy = proxy(broker, List.of(new Forgiving()), fields, recorder());
                Wire client = proxy.connect()) {
            assertThat(errorOf(client.send(heartbeat(1)).read())).isZero();
            assertThat(seen).containsExactly("field 27", "g 27");
        }
    }

    @Test
    void requests_that_are_invalid_or_too_large_for_observers_are_relayed_all_the_same() throws Exception {
        try (ScriptedBroker broker = rebalancing();
                TestProxy proxy = proxy(broker, List.of(), recorder());
                Wire client = proxy.connect()) {
            byte[] invalid = Frames.opaqueRequest(ApiKeys.HEARTBEAT.id, VERSION, 1, 1);
            for (byte[] request :
                    List.of(heartbeat("huge", (int) MEMORY.capacity()), invalid, heartbeat("large", 10_000))) {
                assertThat(errorOf(client.send(request).read())).isEqualTo(REBALANCING);
                assertThat(broker.received().frame()).isEqualTo(request);
            }

            assertThat(seen).containsExactly("large 27");
            assertThat(MEMORY.used()).isZero();
        }
    }

    @Test
    void a_heartbeat_is_observed_while_other_clients_use_all_memory_for_observers() throws Exception {
        try (ScriptedBroker broker = rebalancing();
                TestProxy proxy = proxy(broker, List.of(), recorder());
                Wire client = proxy.connect()) {
            assertThat(MEMORY.tryAcquire(MEMORY.capacity())).isTrue();
            try {
                client.send(heartbeat(1)).read();
            } finally {
                MEMORY.release(MEMORY.capacity());
            }

            assertThat(seen).containsExactly("g 27");
        }
    }

    @Test
    void the_copy_of_a_request_is_released_if_its_client_leaves_in_the_middle() throws Exception {
        try (ScriptedBroker broker = rebalancing();
                TestProxy proxy = proxy(broker, List.of(), recorder())) {
            try (Wire client = proxy.connect()) {
                client.send(Arrays.copyOf(heartbeat("g", 50_000), 20_000));
                await().until(() -> MEMORY.used() > 0);
            }

            await().until(() -> MEMORY.used() == 0);
        }
    }

    @Test
    void the_error_codes_of_a_produce_response_are_observed_with_the_fields_of_their_own_request() throws Exception {
        ProduceResponseData rejected = new ProduceResponseData();
        rejected.responses()
                .add(new TopicProduceResponse()
                        .setName("orders")
                        .setPartitionResponses(
                                List.of(new PartitionProduceResponse().setErrorCode(Errors.MESSAGE_TOO_LARGE.code()))));
        Observer results = new Results(exchange -> seen.add(exchange.text(Results.TRANSACTION) + " "
                + exchange.text(Results.TOPIC) + " " + exchange.number(Results.ERROR)));
        Observer broken = new Results(exchange -> {
            throw new IllegalStateException("broken");
        });
        List<String> ids = IntStream.range(0, 20).mapToObj(i -> "t" + i).toList();
        try (ScriptedBroker broker =
                        ScriptedBroker.responding(request -> Frames.response(11, request.correlationId(), rejected));
                TestProxy proxy = proxy(broker, List.of(), broken, results);
                Wire client = proxy.connect()) {
            client.send(Frames.concat(ids.stream()
                    .map(id -> Frames.request(
                            11, 1, new ProduceRequestData().setAcks((short) 1).setTransactionalId(id)))
                    .toArray(byte[][]::new)));

            for (int i = 0; i < ids.size(); i++) {
                assertThat(client.read()).isEqualTo(Frames.response(11, 1, rejected));
            }
            assertThat(seen).isEqualTo(ids.stream().map(id -> id + " orders 10").toList());
            assertThat(MEMORY.used()).isZero();
        }
    }

    @Test
    void field_observers_share_an_exchange_of_500_partitions_without_any_allocation() {
        ProduceResponseData response = new ProduceResponseData();
        response.responses()
                .add(new TopicProduceResponse()
                        .setName("orders")
                        .setPartitionResponses(Collections.nCopies(500, new PartitionProduceResponse())));
        ByteBuf sent = Unpooled.wrappedBuffer(Frames.request(11, 1, new ProduceRequestData().setTransactionalId("t")));
        ByteBuf received = Unpooled.wrappedBuffer(Frames.response(11, 1, response));
        AtomicInteger partitions = new AtomicInteger();
        Observer counter = new Results(exchange -> {
            if (exchange.textEquals(Results.TOPIC, "orders")
                    && exchange.text(Results.TRANSACTION).equals("t")) {
                partitions.incrementAndGet();
            }
        });
        Observers observers = new Observers(List.of(counter, counter, counter), MEMORY, header -> null);
        FrameSink broker = (bytes, last) -> {};

        AllocationMeter.assertTakesAtMost(0, MalformedFrameException.class, () -> {
            partitions.set(0);
            Tap tap = Objects.requireNonNull(observers.tap(ApiKeys.PRODUCE.id, (short) 11));
            tap.before(broker).accept(sent, true);
            tap.startResponse();
            tap.response(received, true);
        });

        assertThat(partitions).hasValue(3 * 500);
    }
}
