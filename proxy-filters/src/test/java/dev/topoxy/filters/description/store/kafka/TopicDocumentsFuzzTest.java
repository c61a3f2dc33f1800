package dev.topoxy.filters.description.store.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupSummary;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Timeout;

/**
 * Reads random records. The documents in memory, the notifications about them and the reserved memory must be
 * consistent.
 */
class TopicDocumentsFuzzTest {

    private static final byte END_OF_RECORD = 0x1e;
    private static final byte END_OF_KEY = 0x1f;

    private final Set<String> known = new TreeSet<>();
    private final Set<String> everKnown = new TreeSet<>();
    private final HeapShare share = HeapShare.ofBytes(1 << 20);
    private final TopicDocuments held = new TopicDocuments(
            "t", share, (partition, offset) -> Optional.empty(), ReadTopic.ownership(true), new TopicDocuments.Store() {
                @Override
                public boolean register(GroupSummary summary) {
                    known.add(summary.groupId());
                    everKnown.add(summary.groupId());
                    return true;
                }

                @Override
                public void unregister(String groupId) {
                    known.remove(groupId);
                }

                @Override
                public void updateLastSeen(String groupId, Instant seen) {}

                @Override
                public void writeLater(String groupId) {
                    assertThat(held().find(groupId)).get().matches(document -> !document.complete());
                }

                @Override
                public boolean isUpToDate() {
                    return false;
                }
            });

    private TopicDocuments held() {
        return held;
    }

    @FuzzTest(maxDuration = "3s")
    @Timeout(10)
    void random_records_leave_a_consistent_state(byte[] records) throws Exception {
        known.clear();
        everKnown.clear();
        long offset = 0;
        for (byte[] record : split(records, END_OF_RECORD)) {
            if (record.length > 0) {
                held.read(record(record, offset++));
            }
        }

        for (String group : everKnown) {
            Optional<DocumentPosition> found = held.find(group);
            assertThat(found.isPresent()).isEqualTo(known.contains(group));
            if (found.isPresent()) {
                Optional<GroupDocument> document = held.document(group, 10);
                document.ifPresent(read -> assertThat(read.groupId()).isEqualTo(group));
                assertThat(held.find(group).isPresent()).isEqualTo(document.isPresent());
            }
        }
        assertThat(share.used() == 0)
                .isEqualTo(everKnown.stream().allMatch(group -> held.find(group).isEmpty()));
        held.startOver();
        assertThat(share.used()).isZero();
    }

    /** Creates a record from its metadata, its key and an optional value. */
    private static TopicRecord record(byte[] bytes, long offset) {
        int partition = bytes[0] & 1;
        OptionalLong after = switch (bytes[0] >> 1 & 3) {
            case 0 -> OptionalLong.empty();
            case 1 -> OptionalLong.of(DocumentPosition.AFTER_NONE);
            case 2 -> OptionalLong.of(offset - 1);
            default -> OptionalLong.of(Long.MIN_VALUE);
        };
        List<byte[]> parts = split(Arrays.copyOfRange(bytes, 1, bytes.length), END_OF_KEY);
        String key = new String(parts.get(0), StandardCharsets.UTF_8);
        RecordKey.of(key, ReadTopic.HERE)
                .ifPresent(read -> assertThat(read.text()).isEqualTo(key));
        Optional<byte[]> value = parts.size() > 1 ? Optional.of(parts.get(1)) : Optional.empty();
        Optional<String> cluster = switch (bytes[0] >> 5 & 3) {
            case 2 -> Optional.of(ReadTopic.HERE);
            case 3 -> Optional.of("there");
            default -> Optional.empty();
        };
        return new TopicRecord(key, value, partition, offset, bytes[0], after, cluster);
    }

    private static List<byte[]> split(byte[] bytes, byte end) {
        List<byte[]> parts = new ArrayList<>();
        int begin = 0;
        for (int i = 0; i <= bytes.length; i++) {
            if (i == bytes.length || bytes[i] == end) {
                parts.add(Arrays.copyOfRange(bytes, begin, i));
                begin = i + 1;
            }
        }
        return parts;
    }
}
