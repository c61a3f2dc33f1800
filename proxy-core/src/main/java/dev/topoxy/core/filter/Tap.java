package dev.topoxy.core.filter;

import dev.topoxy.core.wire.FetchedBatchSummary;
import dev.topoxy.core.wire.FieldReader;
import dev.topoxy.core.wire.FrameSink;
import io.netty.buffer.ByteBuf;
import java.util.Objects;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Shows one relayed request and its response to the observers that watch them, chunk by chunk, while the bytes pass
 * through the proxy. A tap neither consumes nor keeps the buffers, and never throws. After the end of the response or
 * {@link #release}, the object is reused for another request. Runs on the same thread as its {@link Observers}.
 */
public final class Tap implements FrameSink {
    private final Observers owner;
    private final FieldTap fields;

    private ApiKeys api = ApiKeys.API_VERSIONS;
    private @Nullable MessageTap messages;
    private @Nullable RecordedExchange recorded;
    private @Nullable FrameSink next;
    private boolean open;

    Tap(Observers owner, FieldTap fields) {
        this.owner = owner;
        this.fields = fields;
    }

    void open(ApiKeys nextApi, short version) {
        api = nextApi;
        open = true;
        fields.start(nextApi, version);
    }

    void add(FieldObserver observer) {
        fields.add(observer);
    }

    void add(MessageTap observers) {
        messages = observers;
    }

    void add(RecordedExchange exchange) {
        recorded = exchange;
    }

    /**
     * Returns the sink for the request. That sink shows each chunk to the observers, and then passes the chunk to the
     * given sink.
     */
    public FrameSink before(FrameSink sink) {
        next = sink;
        fields.startRequest();
        return this;
    }

    @Override
    public void accept(ByteBuf bytes, boolean last) {
        fields.request(bytes, last);
        try {
            if (recorded != null) {
                recorded.request(bytes, last);
            }
            if (messages != null) {
                messages.request(bytes);
            }
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            dropCopies(e);
        }
        Objects.requireNonNull(next).accept(bytes, last);
    }

    @Override
    public void abandon() {
        release();
        Objects.requireNonNull(next).abandon();
    }

    /**
     * Starts the response. Returns the reader that {@link #response} passes each chunk to, or null if there is none.
     */
    public @Nullable FieldReader startResponse() {
        FieldReader reader = fields.startResponse();
        FieldReader ofRecorder = recorded == null ? null : recorded.startResponse();
        return reader == null ? ofRecorder : reader;
    }

    /**
     * Skips the records that would come next in the response, because a recorded copy does not contain them. The
     * observers get the given summary of the record batches instead.
     */
    void omitRecords(FetchedBatchSummary batches) {
        fields.omitRecords(batches);
    }

    /** Reads the next bytes of the response, starting with the size field. */
    public void response(ByteBuf bytes, boolean last) {
        fields.response(bytes, last);
        try {
            if (recorded != null) {
                recorded.response(bytes, last);
            }
            if (messages != null) {
                messages.response(bytes, last);
            }
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            dropCopies(e);
        }
        if (last) {
            release();
        }
    }

    private void dropCopies(Throwable failure) {
        releaseCopies();
        ObserverGuard.failed(api, failure);
    }

    private void releaseCopies() {
        if (recorded != null) {
            recorded.release();
            recorded = null;
        }
        if (messages != null) {
            messages.release();
            messages = null;
        }
    }

    /** Releases all memory, because no more bytes will arrive. */
    public void release() {
        if (open) {
            open = false;
            fields.stop();
            releaseCopies();
            owner.released(this);
        }
    }
}
