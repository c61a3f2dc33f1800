package dev.topoxy.monitor.recording;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.recording.WireEvent.Frame;
import dev.topoxy.monitor.recording.WireEvent.Response;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

class RedactionTest {

    private static final long PRODUCER = 7;
    private static final byte[] SECRET = "secret".getBytes(ISO_8859_1);

    @Test
    void a_fetch_keeps_its_size_its_batch_headers_and_its_markers_but_no_record() {
        MemoryRecords data = MemoryRecords.withTransactionalRecords(
                40, Compression.NONE, PRODUCER, (short) 0, 0, 0, new SimpleRecord(1_000, SECRET, SECRET, new Header[] {
                    new RecordHeader("secret", SECRET)
                }));
        MemoryRecords marker = MemoryRecords.withEndTransactionMarker(
                41, 2_000, 0, PRODUCER, (short) 0, new EndTransactionMarker(ControlRecordType.ABORT, 0));
        // A broker cuts the last batch off at the limit of the fetch.
        ByteBuffer log = ByteBuffer.allocate(2 * data.sizeInBytes() + marker.sizeInBytes() - 1)
                .put(data.buffer())
                .put(marker.buffer())
                .put(data.buffer().limit(data.sizeInBytes() - 1));
        Response fetch = fetch(MemoryRecords.readableRecords(log.flip()));

        Frame redacted = (Frame) Redaction.apply(fetch);

        assertThat(text(fetch)).contains("secret");
        assertThat(text(redacted)).doesNotContain("secre").hasSameSizeAs(text(fetch));
        List<RecordBatch> batches = new ArrayList<>();
        Redaction.records(redacted.body()).get(0).batches().forEach(batches::add);
        assertThat(batches).extracting(RecordBatch::lastOffset).containsExactly(40L, 41L);
        assertThat(batches).extracting(RecordBatch::maxTimestamp).containsExactly(1_000L, 2_000L);
        assertThat(batches).allMatch(batch -> batch.isTransactional() && batch.producerId() == PRODUCER);
        assertThat(ControlRecordType.parse(batches.get(1).iterator().next().key()))
                .isEqualTo(ControlRecordType.ABORT);
    }

    private static Response fetch(MemoryRecords records) {
        short version = 11;
        ByteBuffer header = ByteBuffer.allocate(Integer.BYTES);
        return new Response(0, 0, ApiKeys.FETCH, version, header)
                .withBody(new FetchResponseData()
                        .setResponses(List.of(new FetchableTopicResponse()
                                .setTopic("orders")
                                .setPartitions(List.of(new PartitionData().setRecords(records))))));
    }

    private static String text(Frame frame) {
        return new String(Utils.toArray(frame.bytes()), ISO_8859_1);
    }
}
