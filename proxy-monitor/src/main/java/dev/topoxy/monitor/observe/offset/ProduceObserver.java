package dev.topoxy.monitor.observe.offset;

import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.observe.traffic.ClientAttribution;
import dev.topoxy.monitor.observe.traffic.ClientRole;
import dev.topoxy.monitor.observe.traffic.TopicNames;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads the base offsets in the Produce responses of a Streams application. These offsets show how fast the output
 * topics grow, and how far the application has written its changelogs.
 */
final class ProduceObserver implements FieldObserver {

    private static final FieldSelection.Builder PRODUCE = FieldSelection.builder(ApiKeys.PRODUCE);
    private static final Field TOPIC = PRODUCE.response("responses.name");
    private static final Field TOPIC_ID = PRODUCE.response("responses.topic_id");
    private static final Field PARTITIONS = PRODUCE.response("responses.partition_responses");
    private static final Field NUMBER = PRODUCE.response(PARTITIONS.path() + ".index");
    private static final Field ERROR = PRODUCE.response(PARTITIONS.path() + ".error_code");
    private static final Field OFFSET = PRODUCE.response(PARTITIONS.path() + ".base_offset");
    private static final FieldSelection FIELDS = PRODUCE.build();

    private final OffsetTracker tracker;
    private final TopicNames names;
    private final ClientAttribution.Link link;
    private final CandidateGroups groups;
    private long now;

    ProduceObserver(OffsetTracker tracker, TopicNames names, ClientAttribution.Link link) {
        this.tracker = tracker;
        this.names = names;
        this.link = link;
        this.groups = new CandidateGroups(tracker, link);
    }

    @Override
    public FieldSelection selection() {
        return FIELDS;
    }

    /**
     * Returns true only for the producers of Kafka Streams. Any other producer may seem to belong to a group just
     * because it has the same default client id as one of the group's consumers.
     */
    @Override
    public boolean isInterested() {
        return link.role() == ClientRole.PRODUCER && link.groupId() != null;
    }

    @Override
    public void responseStarted(Exchange exchange) {
        now = tracker.millis();
        groups.refresh(now);
    }

    @Override
    public void elementEnded(Field array, Exchange exchange) {
        CandidateGroups.Candidate candidate = groups.only();
        TrackedOffsets group = candidate == null ? null : candidate.get();
        String topic = names.nameIn(exchange, TOPIC, TOPIC_ID);
        if (candidate != null
                && group != null
                && topic != null
                && exchange.number(ERROR) == Errors.NONE.code()
                && exchange.number(OFFSET) >= 0) {
            synchronized (group) {
                int number = (int) exchange.number(NUMBER);
                group.wrote(topic, number, exchange.number(OFFSET), now);
                if (InternalTopics.isChangelog(candidate.id(), topic)) {
                    group.logged(topic, number, exchange.number(OFFSET), now);
                }
            }
        }
    }

    @Override
    public void responseEnded(Exchange exchange) {
        groups.measure();
    }
}
