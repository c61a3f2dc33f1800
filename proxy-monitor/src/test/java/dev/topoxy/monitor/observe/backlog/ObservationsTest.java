package dev.topoxy.monitor.observe.backlog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.tap.Recorder;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.filters.testkit.RelayedConnection;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.StubBroker;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.ClusterModel;
import dev.topoxy.monitor.testkit.TestModel;
import dev.topoxy.monitor.view.Applications;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObservationsTest {
    private static final Field PARTITIONS = Field.inResponse(ApiKeys.FETCH, "responses.partitions");
    private static final Field ERROR = Field.inResponse(ApiKeys.FETCH, "responses.partitions.error_code");
    private static final Instant START = Instant.parse("2026-01-05T14:00:00Z");

    private final VirtualTime time = new VirtualTime(START);
    private final HeapShare share = HeapShare.ofBytes(1_000_000);
    private final Observations observations = new Observations("main", share, time.newRunner());
    private final List<String> seen = new ArrayList<>();

    private record Watching(Function<ClientConnection, Observer> observer) implements Feature {
        @Override
        public List<Filter<?, ?>> filters(ClientConnection connection) {
            return List.of();
        }

        @Override
        public List<Observer> observers(ClientConnection connection) {
            return List.of(observer.apply(connection));
        }
    }

    private record Partitions(Consumer<Exchange> action) implements FieldObserver {
        private static final FieldSelection FIELDS = FieldSelection.of(PARTITIONS, ERROR);

        @Override
        public FieldSelection selection() {
            return FIELDS;
        }

        @Override
        public void elementEnded(Field array, Exchange exchange) {
            action.accept(exchange);
        }
    }

    private record NotedGaps(List<String> notes) implements Recorder.GapListener {
        @Override
        public void backlogFull(Optional<ClientConnection> connection) {
            notes.add("gap");
        }

        @Override
        public void unknownVersion(ClientConnection connection, ApiKeys api, short version) {
            notes.add("unknown version");
        }
    }

    @BeforeEach
    void start() {
        observations.start();
        time.runDue();
    }

    private Feature recording(BiFunction<ClientConnection, Exchange, String> note) {
        Feature deferred = new Watching(connection -> new Partitions(each -> seen.add(note.apply(connection, each))));
        return new Watching(connection -> observations.recorder(connection, deferred::observers, new NotedGaps(seen)));
    }

    private static FetchResponseData fetched(FetchResponseData.PartitionData... partitions) {
        return new FetchResponseData()
                .setResponses(
                        List.of(new FetchResponseData.FetchableTopicResponse().setPartitions(List.of(partitions))));
    }

    private static MemoryRecords largeRecord(long offset) {
        return MemoryRecords.withRecords(offset, Compression.NONE, new SimpleRecord(new byte[100_000]));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 11, 12, 17})
    void observers_get_all_errors_and_batches_of_a_fetch_whose_records_are_not_kept(int version) {
        Feature feature = recording((connection, each) ->
                each.number(ERROR) + " to " + each.batches().to());

        new ScriptedConnection(StubBroker.kafka43(), feature)
                .relay(new FetchRequestData(), version)
                .accept(fetched(
                        new FetchResponseData.PartitionData().setRecords(largeRecord(7)),
                        new FetchResponseData.PartitionData().setErrorCode((short) 29),
                        new FetchResponseData.PartitionData().setRecords(largeRecord(40))));

        assertThat(seen).isEmpty();
        assertThat(share.used()).isBetween(1L, 10_000L);
        time.runDue();
        assertThat(seen).containsExactly("0 to 8", "29 to -1", "0 to 41");
        assertThat(share.used()).isZero();
    }

    @Test
    void an_observer_on_the_event_loop_and_a_recorder_can_watch_the_same_request() {
        Feature direct = new Watching(
                any -> new Partitions(each -> seen.add("now " + each.batches().to())));
        Feature recorded = recording((any, each) -> "later " + each.batches().to());
        new ScriptedConnection(StubBroker.kafka43(), Feature.inOrder(List.of(direct, recorded)))
                .relay(new FetchRequestData(), 17)
                .accept(fetched(new FetchResponseData.PartitionData().setRecords(largeRecord(7))));
        assertThat(seen).containsExactly("now 8");

        time.runDue();
        assertThat(seen).containsExactly("now 8", "later 8");
    }

    @Test
    void overlapping_requests_of_two_connections_keep_their_own_fields() {
        Field session = Field.inRequest(ApiKeys.FETCH, "session_id");
        Feature feature = new Watching(connection -> observations.recorder(
                connection,
                any -> List.of(new FieldObserver() {
                    @Override
                    public FieldSelection selection() {
                        return FieldSelection.of(session);
                    }

                    @Override
                    public void responseEnded(Exchange exchange) {
                        seen.add("session " + exchange.number(session));
                    }
                }),
                new NotedGaps(seen)));
        var first = new ScriptedConnection(StubBroker.kafka43(), feature);
        var second = new ScriptedConnection(StubBroker.kafka43(), feature);

        first.relay(new FetchRequestData().setSessionId(1), 12).accept(fetched());
        var slow = second.relay(new FetchRequestData().setSessionId(2), 17);
        first.relay(new FetchRequestData().setSessionId(3), 12).accept(fetched());
        slow.accept(fetched());
        time.runDue();

        assertThat(seen).containsExactly("session 1", "session 3", "session 2");
    }

    @Test
    void the_records_of_producers_and_share_consumers_are_not_kept() {
        var connection = new ScriptedConnection(StubBroker.kafka43(), recording((any, each) -> ""));
        var request = new ProduceRequestData().setAcks((short) 1);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setPartitionData(
                                List.of(new ProduceRequestData.PartitionProduceData().setRecords(largeRecord(0)))));
        var response = new ShareFetchResponseData();
        response.responses()
                .add(new ShareFetchResponseData.ShareFetchableTopicResponse()
                        .setPartitions(List.of(new ShareFetchResponseData.PartitionData().setRecords(largeRecord(0)))));

        connection.relay(request, 11).accept(new ProduceResponseData());
        connection.relay(new ShareFetchRequestData(), 1).accept(response);

        assertThat(share.used()).isBetween(1L, 10_000L);
        observations.close();
        connection.relay(request, 11).accept(new ProduceResponseData());
        assertThat(share.used()).isZero();
    }

    @Test
    void other_work_finds_all_connections_applied_in_order_and_at_their_times() {
        Feature feature = recording((connection, each) -> connection.client().id()
                + Duration.between(START, observations.instant()).toMillis());
        Runnable a = fetcher(feature, "a");
        Runnable b = fetcher(feature, "b");
        // Only established connections wait for a batch.
        Collections.nCopies(20, List.of(a, b)).forEach(both -> both.forEach(Runnable::run));
        time.runDue();
        seen.clear();

        for (Runnable fetch : List.of(a, b, a)) {
            fetch.run();
            time.advance(Duration.ofMillis(100));
        }
        assertThat(seen).isEmpty();
        new TaskRunner(observations).newQueue("other").execute(() -> seen.add("work"));
        time.runDue();

        assertThat(seen).containsExactly("a0", "b100", "a200", "work");
    }

    private static Runnable fetcher(Feature feature, String clientId) {
        return new RelayedConnection(feature, clientId, "ANONYMOUS", "127.0.0.1")
                .exchange(new FetchRequestData(), fetched(new FetchResponseData.PartitionData()), 12);
    }

    @Test
    void clients_that_flood_the_backlog_only_make_their_own_application_unknown() {
        ClusterModel model = TestModel.on(time.newRunner()).backlog(share).start();
        join(model, "flood");

        for (int connection = 0; connection < 20; connection++) {
            Collections.nCopies(2_000, fetcher(model, "flood")).forEach(Runnable::run);
        }
        join(model, "shop");
        time.advance(Duration.ofSeconds(10));

        Applications applications = model.applications().orElseThrow();
        assertThat(share.rejections()).isEqualTo(20);
        assertThat(share.used()).isZero();
        assertThat(applications
                        .find("flood")
                        .orElseThrow()
                        .application()
                        .observed()
                        .whyIncomplete()
                        .orElseThrow())
                .contains("backlog was full", "-Xmx");
        assertThat(applications
                        .find("shop")
                        .orElseThrow()
                        .application()
                        .observed()
                        .whyIncomplete())
                .isEmpty();
    }

    private static void join(ClusterModel model, String group) {
        new RelayedConnection(model, group, "ANONYMOUS", "127.0.0.1")
                .pass(
                        new JoinGroupRequestData()
                                .setGroupId(group)
                                .setProtocolType("consumer")
                                .setSessionTimeoutMs(45_000),
                        new JoinGroupResponseData()
                                .setGenerationId(1)
                                .setProtocolName("range")
                                .setMemberId("member"));
    }
}
