package dev.topoxy.core.wire;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Reads selected fields from Kafka frames, chunk by chunk, while the frames pass through the proxy. The reader skips
 * all other fields, and keeps the latest value of each selected field. One reader serves either requests or
 * responses. A reader only allocates memory for the first frame of each combination of API, version and
 * selected fields. Not thread-safe.
 */
public final class FieldReader {
    /**
     * Is called when the reader reaches a selected array, or a selected field of bytes. During a call, the values of
     * all selected fields before that position are available.
     */
    public interface Listener {
        default void arrayStarted(Field array) {}

        default void elementEnded(Field array) {}

        /** Gets the next part of a field of bytes or records, from index {@code from} up to {@code to}. */
        default void content(Field field, ByteBuf chunk, int from, int to) {}
    }

    /** Each field has two elements in {@code numbers}, because a UUID needs two longs. */
    private static final int NUMBERS_PER_FIELD = 2;

    private final boolean ofRequests;
    private final LayoutWalker walker = new LayoutWalker(MessageLayout.EMPTY);

    private @Nullable FieldLayout layout;
    private long present;
    private long[] numbers = {};
    private @Nullable FieldText[] texts = {};

    /** The unread bytes of the string or field of bytes at which the walker has stopped last. */
    private int contentLeft;

    private long bytesLeft;
    private boolean done;
    private @Nullable MalformedFrameException failure;

    public FieldReader(boolean ofRequests) {
        this.ofRequests = ofRequests;
    }

    /** Returns the index of a field's value in {@code numbers}. */
    static int index(Field field) {
        return NUMBERS_PER_FIELD * field.slot();
    }

    /**
     * Starts to read a new frame. Its version must be one that kafka-clients knows.
     *
     * @param fields the {@link FieldSelection#bits} of all fields to read
     */
    public void start(ApiKeys api, short version, long fields) {
        if (layout == null || !layout.isFor(api, ofRequests, version, fields)) {
            use(FieldLayout.of(api, ofRequests, version, fields), fields);
        }
        Arrays.fill(numbers, 0);
        walker.rewind();
        contentLeft = 0;
        bytesLeft = -1;
        done = false;
        failure = null;
    }

    private void use(FieldLayout next, long fields) {
        layout = next;
        present = next.present();
        int slots = Long.SIZE - Long.numberOfLeadingZeros(fields);
        if (slots > texts.length) {
            numbers = new long[NUMBERS_PER_FIELD * slots];
            texts = Arrays.copyOf(texts, slots);
        }
        walker.restart(next.instructions(), numbers);
    }

    /**
     * Reads the frame's next bytes without consuming them. The first chunk must contain the size field.
     *
     * @throws MalformedFrameException if a length exceeds the frame, or if the frame ends before a selected field
     */
    public void read(ByteBuf chunk, Listener listener) {
        try {
            if (!done && layout != null) {
                walk(layout, chunk, listener);
            }
        } catch (MalformedFrameException e) {
            failure = e;
            throw e;
        }
    }

    private void walk(FieldLayout fields, ByteBuf chunk, Listener listener) {
        int at = chunk.readerIndex();
        int to = chunk.writerIndex();
        if (bytesLeft < 0) {
            bytesLeft = (long) Integer.BYTES + chunk.getInt(at);
        }
        long frameEnd = at + bytesLeft;
        bytesLeft -= to - at;
        LayoutWalker.Stop stop;
        while (true) {
            if (contentLeft > 0 && at < to) {
                readContent(fields.stopAt(walker.stoppedAt()), chunk, at, to, listener);
            }
            stop = walker.walk(chunk, at, to, frameEnd);
            if (stop != LayoutWalker.Stop.MARKED) {
                break;
            }
            at = walker.position();
            handle(fields.stopAt(walker.stoppedAt()), listener);
        }
        done = stop == LayoutWalker.Stop.DONE;
        if (!done && bytesLeft <= 0) {
            throw new MalformedFrameException("the frame ends within its fields");
        }
    }

    private void handle(FieldLayout.Stop stop, Listener listener) {
        Field field = stop.field();
        if (stop.event() == FieldLayout.Event.ELEMENT_END) {
            listener.elementEnded(field);
            return;
        }
        numbers[index(field)] = walker.length();
        if (stop.event() == FieldLayout.Event.ARRAY) {
            listener.arrayStarted(field);
        } else if (walker.length() > 0) {
            contentLeft = walker.length();
            if (stop.event() == FieldLayout.Event.TEXT) {
                textOf(field).clear();
            }
        }
    }

    private void readContent(FieldLayout.Stop content, ByteBuf chunk, int from, int to, Listener listener) {
        int count = Math.min(contentLeft, to - from);
        contentLeft -= count;
        if (content.event() == FieldLayout.Event.TEXT) {
            textOf(content.field()).append(chunk, from, from + count);
        } else {
            listener.content(content.field(), chunk, from, from + count);
        }
    }

    /**
     * Skips the content of a field of bytes, because that content was removed from the frame. The last chunk must have
     * ended with the field's length. The next chunk starts with the following field.
     */
    public void omitContent() {
        bytesLeft -= walker.length();
        contentLeft = 0;
        walker.omitContent();
    }

    /** Returns whether the {@link Listener} has got all parts of the current field of bytes. */
    public boolean hasEndedContent() {
        return contentLeft == 0;
    }

    private FieldText textOf(Field field) {
        FieldText text = texts[field.slot()];
        if (text == null) {
            text = new FieldText();
            texts[field.slot()] = text;
        }
        return text;
    }

    /** Returns whether the frame's version has a selected field. */
    public boolean has(Field field) {
        return (present & field.bit()) != 0;
    }

    /**
     * Returns the value of a numeric field, or the high bits of a UUID. For any other field, returns its length.
     * Returns 0 if the frame's version does not have the field.
     */
    public long number(Field field) {
        return has(field) ? numbers[index(field)] : 0;
    }

    /** Returns the low bits of a UUID. */
    public long lowBits(Field field) {
        return has(field) ? numbers[index(field) + 1] : 0;
    }

    /** Returns the first 500 bytes of a string, or an empty string for null. */
    public String text(Field field) {
        return number(field) > 0 ? textOf(field).decode() : "";
    }

    /** Returns whether a string is the given ASCII text. */
    public boolean textEquals(Field field, String text) {
        return number(field) > 0 ? textOf(field).is(text) : text.isEmpty();
    }

    /** Returns the {@link String#hashCode} of a string of ASCII characters. */
    public int textHash(Field field) {
        return number(field) > 0 ? textOf(field).hash() : 0;
    }

    /** Returns whether this reader stops right before the tagged fields at the end of the frame. */
    public boolean endsAtTags() {
        return layout != null && layout.endsAtTags();
    }

    /**
     * Returns whether all selected fields have been read. If so, {@link #position} is the index after the last of these
     * fields.
     *
     * @throws MalformedFrameException if {@link #read} has failed for this frame
     */
    public boolean hasFinished() {
        if (failure != null) {
            throw failure;
        }
        return done;
    }

    /** Returns the index of the next byte to read in the latest chunk. */
    public int position() {
        return walker.position();
    }
}
