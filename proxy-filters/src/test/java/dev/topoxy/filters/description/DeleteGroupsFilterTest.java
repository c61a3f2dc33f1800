package dev.topoxy.filters.description;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.StreamsGroup;
import dev.topoxy.filters.testkit.StubBroker;
import dev.topoxy.filters.testkit.TestFilters;
import dev.topoxy.filters.topology.TopologyVersion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeleteGroupsFilterTest {

    private final StubBroker broker = StubBroker.kafka43();
    private final StreamsGroup group = new StreamsGroup("gone").on(broker);
    private final ScriptedService service = new ScriptedService();
    private final TestFilters filters = new TestFilters(service.serve(), TopologyDescriptionSettings.memory());
    private final ScriptedConnection connection = new ScriptedConnection(broker, filters);

    @BeforeEach
    void deleteSomeGroups() {
        broker.respond(ApiKeys.DELETE_GROUPS, (DeleteGroupsRequestData request) -> {
            DeletableGroupResultCollection results = new DeletableGroupResultCollection();
            for (String id : request.groupsNames()) {
                Errors error = id.startsWith("gone") ? Errors.NONE : Errors.NON_EMPTY_GROUP;
                results.add(new DeletableGroupResult().setGroupId(id).setErrorCode(error.code()));
            }
            return new DeleteGroupsResponseData().setResults(results);
        });
    }

    @Test
    void descriptions_are_deleted_with_their_groups() {
        for (int version = 0; version <= 2; version++) {
            storeDescriptions();
            service.deleted.clear();
            DeleteGroupsResponseData response = delete(version);
            assertThat(service.deleted).containsExactly("gone", "gone too");
            assertThat(response.results().find("busy").errorCode()).isEqualTo(Errors.NON_EMPTY_GROUP.code());
            assertThat(broker.received(ApiKeys.DELETE_GROUPS).get(version).version())
                    .isEqualTo((short) version);
        }
    }

    private void storeDescriptions() {
        for (String id : List.of("gone", "busy", "gone too")) {
            service.stored.put(new TopologyVersion(id, 0, Uuid.ZERO_UUID), Descriptions.withProcessor("p"));
        }
    }

    /** One request can delete thousands of groups, most of which may not use Kafka Streams. */
    @Test
    void the_plugin_is_not_called_for_groups_without_a_description() {
        delete(2);
        assertThat(service.deleted).isEmpty();
    }

    @Test
    void a_failing_or_slow_plugin_does_not_affect_the_response() {
        DeleteGroupsResponseData expected = delete(2);
        storeDescriptions();
        service.delete = id -> CompletableFuture.failedFuture(new IllegalStateException("disk full"));
        assertThat(delete(2)).isEqualTo(expected);
        service.delete = id -> {
            throw new IllegalStateException("broken");
        };
        assertThat(delete(2)).isEqualTo(expected);
        service.delete = id -> new CompletableFuture<>();
        assertThat(delete(2)).isEqualTo(expected);
    }

    @Test
    void a_deleted_group_is_removed_from_the_registry() {
        ScriptedConnection other = new ScriptedConnection(broker, filters);
        var unused = connection.send(group.join("m1"), 1).join();
        unused = other.send(group.heartbeat("m2"), 1).join();
        assertThat(broker.received(ApiKeys.STREAMS_GROUP_DESCRIBE)).isEmpty();
        delete(2);
        unused = other.send(group.heartbeat("m2"), 1).join();
        assertThat(broker.received(ApiKeys.STREAMS_GROUP_DESCRIBE)).hasSize(1);
    }

    private DeleteGroupsResponseData delete(int version) {
        return connection
                .<DeleteGroupsResponseData>send(
                        new DeleteGroupsRequestData().setGroupsNames(List.of("gone", "busy", "gone too")), version)
                .join();
    }
}
