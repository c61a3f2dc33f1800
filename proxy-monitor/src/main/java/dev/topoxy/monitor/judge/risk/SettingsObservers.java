package dev.topoxy.monitor.judge.risk;

import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.observe.query.CleanupPolicy;
import dev.topoxy.monitor.observe.traffic.ClientAttribution;
import dev.topoxy.monitor.observe.traffic.ClientRole;
import dev.topoxy.monitor.observe.traffic.TopicNames;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The observers that read client settings from the traffic, and report them to a {@link ClientSettingsTracker}. The
 * settings of a client never change. So each connection reports them only occasionally, and allocates nothing in
 * between.
 */
final class SettingsObservers {

    private static final long REPORT_MILLIS = Duration.ofMinutes(10).toMillis();

    private SettingsObservers() {}

    /** Notes the {@code acks} of the producers of Kafka Streams. */
    static final class Writes implements FieldObserver {
        private static final Field ACKS = Field.inRequest(ApiKeys.PRODUCE, "acks");
        private static final FieldSelection FIELDS = FieldSelection.of(ACKS);

        private final ClientSettingsTracker tracker;
        private final ClientAttribution.Link link;
        private long nextReport;

        Writes(ClientSettingsTracker tracker, ClientAttribution.Link link) {
            this.tracker = tracker;
            this.link = link;
        }

        @Override
        public FieldSelection selection() {
            return FIELDS;
        }

        @Override
        public boolean isInterested() {
            return link.role() == ClientRole.PRODUCER
                    && link.groupId() != null
                    && tracker.clock().millis() >= nextReport;
        }

        /** Records the setting at the end of the request, because with {@code acks=0} there is no response. */
        @Override
        public void requestEnded(Exchange exchange) {
            String groupId = link.groupId();
            if (groupId != null) {
                Instant now = tracker.clock().instant();
                nextReport = now.toEpochMilli() + REPORT_MILLIS;
                tracker.record(
                        groupId, ClientSettings.wroteWith(new ClientSettings.Acks((int) exchange.number(ACKS), now)));
            }
        }
    }

    /** Notes the isolation level of members, and the speed of restore consumers. */
    static final class Reads implements FieldObserver {
        private static final FieldSelection.Builder FETCH = FieldSelection.builder(ApiKeys.FETCH);
        private static final Field ISOLATION = FETCH.request("isolation_level");
        private static final Field TOPIC = FETCH.response("responses.topic");
        private static final Field TOPIC_ID = FETCH.response("responses.topic_id");
        private static final Field PARTITIONS = FETCH.response("responses.partitions");
        private static final Field END = FETCH.response(PARTITIONS.path() + ".high_watermark");
        private static final Field LAST_STABLE = FETCH.response(PARTITIONS.path() + ".last_stable_offset");
        private static final Field RECORDS = FETCH.response(PARTITIONS.path() + ".records");
        private static final FieldSelection FIELDS = FETCH.build();

        /**
         * Smaller responses are not measured. They belong to small stores, or to standby tasks that wait for changes.
         */
        private static final long RESTORE_BYTES = 256 * 1024;

        private static final long UNCOMMITTED = IsolationLevel.READ_UNCOMMITTED.id();

        private final ClientSettingsTracker tracker;
        private final ClientAttribution.Link link;
        private final TopicNames names;

        /**
         * A bit set of the topics that were reported, indexed by hash code. A collision only delays the second topic
         * until the next report.
         */
        private long reportedTopics;

        private long nextReport;
        private long restoredBytes;

        Reads(ClientSettingsTracker tracker, ClientAttribution.Link link, TopicNames names) {
            this.tracker = tracker;
            this.link = link;
            this.names = names;
        }

        @Override
        public FieldSelection selection() {
            return FIELDS;
        }

        @Override
        public boolean isInterested() {
            return link.isMainConsumer() || (link.role() == ClientRole.RESTORE_CONSUMER && link.groupId() != null);
        }

        @Override
        public void elementEnded(Field array, Exchange exchange) {
            if (link.role() == ClientRole.RESTORE_CONSUMER) {
                restoredBytes += Math.max(0, exchange.number(RECORDS));
                return;
            }
            long lastStable = exchange.number(LAST_STABLE);
            if (exchange.has(ISOLATION)
                    && exchange.number(ISOLATION) == UNCOMMITTED
                    && lastStable >= 0
                    && lastStable < exchange.number(END)) {
                readOpenTransaction(names.nameIn(exchange, TOPIC, TOPIC_ID));
            }
        }

        private void readOpenTransaction(@Nullable String topic) {
            String groupId = link.groupId();
            if (groupId != null && topic != null && (reportedTopics & (1L << topic.hashCode())) == 0) {
                reportedTopics |= 1L << topic.hashCode();
                tracker.record(
                        groupId,
                        ClientSettings.readUncommitted(topic, tracker.clock().instant()));
            }
        }

        @Override
        public void responseEnded(Exchange exchange) {
            String groupId = link.groupId();
            long now = tracker.clock().millis();
            if (groupId != null && restoredBytes >= RESTORE_BYTES) {
                tracker.restored(groupId, restoredBytes);
            }
            restoredBytes = 0;
            if (groupId != null && link.isMainConsumer() && now >= nextReport) {
                nextReport = now + REPORT_MILLIS;
                reportedTopics = 0;
                if (exchange.number(ISOLATION) != UNCOMMITTED) {
                    tracker.record(groupId, ClientSettings.readCommitted(Instant.ofEpochMilli(now)));
                }
            }
        }
    }

    /**
     * Notes the settings with which the leader of a classic group creates changelogs. These settings show the kind of
     * state store.
     */
    record Creations(ClientSettingsTracker tracker, ClientAttribution.Link link) {

        void observe(CreateTopicsRequestData request, CreateTopicsResponseData response) {
            String groupId = link.groupId();
            if (groupId == null || link.role() != ClientRole.ADMIN || request.validateOnly()) {
                return;
            }
            Map<String, CleanupPolicy> changelogs = new HashMap<>();
            for (var topic : request.topics()) {
                var result = response.topics().find(topic.name());
                if (result != null
                        && result.errorCode() == Errors.NONE.code()
                        && InternalTopics.isChangelog(groupId, topic.name())) {
                    Map<String, String> settings = new HashMap<>();
                    topic.configs().stream()
                            .filter(each -> each.value() != null)
                            .forEach(each -> settings.put(each.name(), each.value()));
                    changelogs.put(topic.name(), CleanupPolicy.of(settings));
                }
            }
            tracker.record(groupId, ClientSettings.created(changelogs));
        }
    }
}
