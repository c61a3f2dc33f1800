package dev.topoxy.monitor.model.restore;

import dev.topoxy.core.filter.Client;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.filter.MessageObserver;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent.Profile;
import dev.topoxy.filters.support.LegalTopicNames;
import dev.topoxy.monitor.model.restore.ChangelogReader.Owner;
import dev.topoxy.monitor.observe.traffic.ClientAttribution;
import dev.topoxy.monitor.observe.traffic.ClientRole;
import dev.topoxy.monitor.observe.traffic.TopicNames;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Observes the Fetch and ListOffsets traffic on one connection of a restore consumer or a global consumer. It records
 * the consumer's positions and the end offsets of the partitions in a {@link TrackedChangelogReader}.
 */
final class ChangelogReaderObserver implements FieldObserver {
    private static final FieldSelection.Builder FETCH = FieldSelection.builder(ApiKeys.FETCH);
    private static final Field ASKED_NAME = FETCH.request("topics.topic");
    private static final Field ASKED_ID = FETCH.request("topics.topic_id");
    private static final Field ASKED = FETCH.request("topics.partitions");
    private static final Field ASKED_NUMBER = FETCH.request("topics.partitions.partition");
    private static final Field POSITION = FETCH.request("topics.partitions.fetch_offset");
    private static final Field NAME = FETCH.response("responses.topic");
    private static final Field ID = FETCH.response("responses.topic_id");
    private static final Field SERVED = FETCH.response("responses.partitions");
    private static final Field NUMBER = FETCH.response("responses.partitions.partition_index");
    private static final Field ERROR = FETCH.response("responses.partitions.error_code");
    private static final Field END = FETCH.response("responses.partitions.high_watermark");
    private static final Field LAST_STABLE = FETCH.response("responses.partitions.last_stable_offset");
    private static final Field START = FETCH.response("responses.partitions.log_start_offset");
    private static final Field OTHER_REPLICA = FETCH.response("responses.partitions.preferred_read_replica");
    private static final FieldSelection FIELDS = FETCH.build();

    private static final Pattern CLIENT_ID =
            Pattern.compile("(.+?)-(?:(StreamThread|StateUpdater)-(\\d{1,9})-.+|global-consumer)");

    private static final int MAX_UNRECORDED_TOPICS = 64;

    /** A topic in a request. It has a name, unless the request only has an id that was unknown. */
    private record AskedTopic(@Nullable String name, Uuid id) {}

    private final ChangelogReaders readers;
    private final TopicNames names;
    private final ClientConnection connection;
    private final ClientAttribution.Link link;

    private String groupId = "";

    /** The reference is weak, so that the connection does not keep an object alive that was evicted to free memory. */
    private @Nullable WeakReference<TrackedChangelogReader> tracked;

    private int measuredSize;

    /** Whether the previous request could not be recorded, because its group or topic was not known yet. */
    private boolean missedLast;

    private boolean missesThis;

    /**
     * The highest partition of each topic that a global consumer has fetched before its group or the topic's name was
     * known, as after a restart of the proxy. A fetch session does not name an idle partition again.
     */
    private final Map<AskedTopic, Integer> unrecorded = new HashMap<>();

    ChangelogReaderObserver(
            ChangelogReaders readers, TopicNames names, ClientConnection connection, ClientAttribution.Link link) {
        this.readers = readers;
        this.names = names;
        this.connection = connection;
        this.link = link;
    }

    List<Observer> all() {
        BooleanSupplier isGlobal = () -> link.role() == ClientRole.GLOBAL_CONSUMER;
        return List.of(this, MessageObserver.of(ApiKeys.LIST_OFFSETS, isGlobal, this::listed));
    }

    @Override
    public FieldSelection selection() {
        return FIELDS;
    }

    @Override
    public boolean isInterested() {
        if (link.role() != ClientRole.RESTORE_CONSUMER && link.role() != ClientRole.GLOBAL_CONSUMER) {
            return false;
        }
        missedLast = missesThis;
        missesThis = !track();
        return !missesThis || link.role() == ClientRole.GLOBAL_CONSUMER;
    }

    /** Makes sure that the connection is tracked under its group. Returns false if the group is not known. */
    private boolean track() {
        String group = link.presumedGroupId();
        TrackedChangelogReader known = reader();
        if (group == null || (known != null && group.equals(groupId))) {
            return group != null;
        }
        if (known != null) {
            readers.closed(groupId, known, false);
        }
        TrackedChangelogReader reader = known == null ? newReader(connection.client()) : known;
        missedLast |= known == null && tracked != null;
        groupId = group;
        tracked = new WeakReference<>(reader);
        readers.opened(group, reader);
        return true;
    }

    private static TrackedChangelogReader newReader(Client client) {
        Matcher id = CLIENT_ID.matcher(client.id());
        if (!id.matches()) {
            throw new IllegalArgumentException("Not a consumer of Kafka Streams");
        }
        Owner owner = new Owner(
                id.group(1),
                id.group(3) == null ? 0 : Integer.parseInt(id.group(3)),
                "StreamThread".equals(id.group(2)),
                client.address().getHostAddress(),
                client.principal().getName());
        Client member = new Client(owner.mainConsumer(), client.address(), client.principal());
        return new TrackedChangelogReader(owner, Member.instance(member, Profile.UNKNOWN));
    }

    private @Nullable TrackedChangelogReader reader() {
        return tracked == null ? null : tracked.get();
    }

    @Override
    public void elementEnded(Field array, Exchange exchange) {
        TrackedChangelogReader reader = reader();
        if (array == ASKED) {
            String topic = names.nameIn(exchange, ASKED_NAME, ASKED_ID);
            missesThis |= topic == null;
            int number = (int) exchange.number(ASKED_NUMBER);
            if (reader != null && topic != null) {
                reader.asked(topic, number, exchange.number(POSITION), missedLast, readers.now());
                measure(reader);
            } else if (link.role() == ClientRole.GLOBAL_CONSUMER && unrecorded.size() < MAX_UNRECORDED_TOPICS) {
                AskedTopic asked = new AskedTopic(topic, topic == null ? exchange.uuid(ASKED_ID) : Uuid.ZERO_UUID);
                unrecorded.merge(asked, number, Math::max);
            }
        } else if (array == SERVED) {
            String topic = names.nameIn(exchange, NAME, ID);
            if (reader != null && topic != null) {
                served(reader, topic, exchange);
            }
        }
    }

    @Override
    public void requestEnded(Exchange exchange) {
        TrackedChangelogReader reader = reader();
        if (reader != null) {
            reader.fetched(readers.now());
            if (!unrecorded.isEmpty()) {
                unrecorded.entrySet().removeIf(each -> tryToRecord(reader, each.getKey(), each.getValue()));
            }
        }
    }

    private boolean tryToRecord(TrackedChangelogReader reader, AskedTopic topic, int partition) {
        Optional<String> name = Optional.ofNullable(topic.name).or(() -> names.nameOf(topic.id));
        name.ifPresent(known -> {
            reader.reads(known, partition);
            measure(reader);
        });
        return name.isPresent();
    }

    private void served(TrackedChangelogReader reader, String topic, Exchange exchange) {
        int number = (int) exchange.number(NUMBER);
        if (exchange.number(ERROR) != Errors.NONE.code()
                || (exchange.has(OTHER_REPLICA) && exchange.number(OTHER_REPLICA) >= 0)) {
            reader.refused(topic, number);
            // After any error except an offset out of range, the consumer continues at the same offset. Its next
            // request is then not the start of a restore.
            missesThis |= exchange.number(ERROR) != Errors.OFFSET_OUT_OF_RANGE.code();
        } else {
            long delivered = exchange.batches().to();
            reader.served(
                    topic,
                    number,
                    exchange.number(START),
                    exchange.number(END),
                    exchange.number(LAST_STABLE),
                    delivered,
                    readers.now());
        }
    }

    private void measure(TrackedChangelogReader reader) {
        if (reader.size() > measuredSize) {
            readers.grown(groupId);
        }
        measuredSize = reader.size();
    }

    @Override
    public void connectionClosed() {
        TrackedChangelogReader reader = reader();
        if (reader != null) {
            readers.closed(groupId, reader, true);
        }
    }

    /**
     * Observes the ListOffsets requests of a global consumer. The consumer asks for the end offsets of all partitions
     * of a table, and then loads the partitions one after another.
     */
    private void listed(
            ListOffsetsRequestData request, ListOffsetsResponseData response, AuthorizableRequestContext client) {
        boolean asksForEnds = request.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(each -> each.timestamp() == ListOffsetsRequest.LATEST_TIMESTAMP);
        TrackedChangelogReader reader = asksForEnds && track() ? reader() : null;
        if (reader == null) {
            return;
        }
        for (var topic : response.topics()) {
            topic.partitions().stream()
                    .filter(each -> each.errorCode() == Errors.NONE.code() && LegalTopicNames.isLegal(topic.name()))
                    .forEach(each -> reader.listed(topic.name(), each.partitionIndex(), each.offset(), readers.now()));
        }
        measure(reader);
    }
}
