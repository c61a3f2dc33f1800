package dev.topoxy.core.wire;

import io.netty.buffer.ByteBuf;

/**
 * Parses one frame according to a {@link MessageLayout}, chunk by chunk. The layout lists the types of the frame's
 * fields. The walker can stop and resume at any byte, keeps no buffers, and allocates nothing while parsing. It skips
 * strings, records and payloads without reading them, so the cost depends on the number of fields and not on their
 * size.
 */
public final class LayoutWalker {

    /** Reason why {@link #walk} returned. */
    public enum Stop {
        /** The chunk has no more bytes. */
        NEEDS_MORE_DATA,
        /** The walker has reached a point at which the layout tells it to stop, or has read an int16 for the caller. */
        MARKED,
        /** The walker has reached the end of the layout. */
        DONE
    }

    private static final long[] NO_NUMBERS = {};

    private int[] instructions;
    /** Number of remaining elements in each of the nested arrays at the current position. */
    private int[] elementsLeft;

    private long[] numbers = NO_NUMBERS;

    private int depth = -1;
    private int next;
    private int skip;
    private int tagSize;
    private int length;
    private int stoppedAt;

    /**
     * The number being read. {@link #numberProgress} is how many of its bits (varint) or bytes (fixed width) were read.
     */
    private int number;

    private int numberProgress;

    private int position;
    private long frameEnd;

    public LayoutWalker(MessageLayout layout) {
        instructions = layout.instructions();
        elementsLeft = new int[layout.depth()];
    }

    /** Starts over with another layout. */
    public void restart(MessageLayout layout) {
        restart(layout, NO_NUMBERS);
    }

    /**
     * Starts over with another layout, and stores the values of the layout's selected numeric fields in the given
     * array.
     */
    void restart(MessageLayout layout, long[] values) {
        instructions = layout.instructions();
        if (elementsLeft.length < layout.depth()) {
            elementsLeft = new int[layout.depth()];
        }
        numbers = values;
        rewind();
    }

    /** Starts over with the same layout. */
    void rewind() {
        depth = -1;
        next = 0;
        skip = 0;
        numberProgress = 0;
    }

    /**
     * Continues parsing at index {@code from}.
     *
     * @param to the index after the last available byte
     * @param end the index after the frame's last byte, relative to this chunk; lengths that exceed it are rejected
     */
    public Stop walk(ByteBuf in, int from, int to, long end) {
        position = from;
        frameEnd = end;
        while (true) {
            if (skip > 0) {
                int step = Math.min(skip, to - position);
                position += step;
                skip -= step;
                if (skip > 0) {
                    return Stop.NEEDS_MORE_DATA;
                }
            }
            int index = next;
            int instruction = instructions[index];
            int operand = instruction >>> MessageLayout.OPERAND_SHIFT;
            switch (instruction & MessageLayout.KIND_MASK) {
                case MessageLayout.SKIP -> {
                    skip = withinFrame(operand);
                    next++;
                }
                case MessageLayout.COMPACT -> {
                    if (!readVarint(in, to)) {
                        return Stop.NEEDS_MORE_DATA;
                    }
                    skipContent(number - 1);
                    next++;
                }
                case MessageLayout.COMPACT_ARRAY -> {
                    if (!readVarint(in, to)) {
                        return Stop.NEEDS_MORE_DATA;
                    }
                    enter(number - 1, operand);
                }
                case MessageLayout.TAG_COUNT -> {
                    if (!readVarint(in, to)) {
                        return Stop.NEEDS_MORE_DATA;
                    }
                    enter(withinFrame(number), operand);
                }
                case MessageLayout.TAG_NUMBER -> {
                    if (!readVarint(in, to)) {
                        return Stop.NEEDS_MORE_DATA;
                    }
                    next++;
                }
                case MessageLayout.TAG_SIZE -> {
                    if (!readVarint(in, to)) {
                        return Stop.NEEDS_MORE_DATA;
                    }
                    tagSize = withinFrame(number);
                    next++;
                }
                case MessageLayout.TAG_PAYLOAD -> {
                    skip = tagSize;
                    next++;
                }
                case MessageLayout.CLASSIC_STRING -> {
                    if (!readFixed(in, to, Short.BYTES)) {
                        return Stop.NEEDS_MORE_DATA;
                    }
                    skipContent((short) number);
                    next++;
                }
                case MessageLayout.CLASSIC_BYTES -> {
                    if (!readFixed(in, to, Integer.BYTES)) {
                        return Stop.NEEDS_MORE_DATA;
                    }
                    skipContent(number);
                    next++;
                }
                case MessageLayout.CLASSIC_ARRAY -> {
                    if (!readFixed(in, to, Integer.BYTES)) {
                        return Stop.NEEDS_MORE_DATA;
                    }
                    enter(number, operand);
                }
                case MessageLayout.NEXT -> {
                    if (--elementsLeft[depth] > 0) {
                        next = operand;
                    } else {
                        depth--;
                        next++;
                    }
                }
                case MessageLayout.MARK_BYTE -> {
                    if (position == to) {
                        return Stop.NEEDS_MORE_DATA;
                    }
                    next++;
                    return Stop.MARKED;
                }
                case MessageLayout.MARK -> {
                    next++;
                    return Stop.MARKED;
                }
                case MessageLayout.INT16 -> {
                    if (!readFixed(in, to, Short.BYTES)) {
                        return Stop.NEEDS_MORE_DATA;
                    }
                    next++;
                    return Stop.MARKED;
                }
                case MessageLayout.NUMBER -> {
                    int width = operand & ((1 << MessageLayout.WIDTH_BITS) - 1);
                    if (!readNumber(in, to, width, operand >>> MessageLayout.WIDTH_BITS)) {
                        return Stop.NEEDS_MORE_DATA;
                    }
                    next++;
                }
                default -> {
                    return Stop.DONE;
                }
            }
            if ((instruction & MessageLayout.STOPS) != 0) {
                stoppedAt = index;
                return Stop.MARKED;
            }
        }
    }

    /** Continues with the next field, without waiting for the content of the current string or bytes. */
    void omitContent() {
        skip = 0;
    }

    /** Returns the index of the next byte to parse in the latest chunk. */
    public int position() {
        return position;
    }

    /** Returns the index of the instruction whose {@code STOPS} flag has stopped the walker. */
    int stoppedAt() {
        return stoppedAt;
    }

    /** Returns the length of the latest string, bytes or array, or -1 for null. */
    int length() {
        return length;
    }

    /** Returns the payload size of the latest tagged field. */
    public int tagSize() {
        return tagSize;
    }

    /** Returns the int16 that the walker has just read. */
    public short int16() {
        return (short) number;
    }

    private void skipContent(int bytes) {
        length = bytes;
        skip = bytes == -1 ? 0 : withinFrame(bytes);
    }

    private void enter(int elements, int end) {
        length = elements;
        if (elements == 0 || elements == -1) {
            next = end;
            return;
        }
        elementsLeft[++depth] = withinFrame(elements);
        next++;
    }

    /** Checks a length or an element count. Both have the same limit, because each element takes at least one byte. */
    private int withinFrame(int count) {
        if (count < 0 || count > frameEnd - position) {
            throw new MalformedFrameException("a length or count of " + Integer.toUnsignedString(count)
                    + ", but the frame has only " + (frameEnd - position) + " bytes left");
        }
        return count;
    }

    private boolean readVarint(ByteBuf in, int to) {
        if (position < to && numberProgress == 0) {
            byte only = in.getByte(position);
            if (only >= 0) {
                position++;
                number = only;
                return true;
            }
        }
        return readLongVarint(in, to);
    }

    private boolean readLongVarint(ByteBuf in, int to) {
        while (position < to) {
            byte next7 = in.getByte(position++);
            if (numberProgress == 0) {
                number = 0;
            }
            number |= (next7 & 0x7f) << numberProgress;
            if (next7 >= 0) {
                Varints.checkLastByte(next7, numberProgress);
                numberProgress = 0;
                return true;
            }
            numberProgress += 7;
            Varints.checkMayContinue(numberProgress);
        }
        return false;
    }

    private boolean readNumber(ByteBuf in, int to, int width, int index) {
        if (numberProgress == 0 && to - position >= width) {
            numbers[index] = switch (width) {
                case Long.BYTES -> in.getLong(position);
                case Integer.BYTES -> in.getInt(position);
                case Short.BYTES -> in.getShort(position);
                default -> in.getByte(position);
            };
            position += width;
            return true;
        }
        while (position < to) {
            byte part = in.getByte(position++);
            numbers[index] = numberProgress == 0 ? part : (numbers[index] << Byte.SIZE) | (part & 0xff);
            if (++numberProgress == width) {
                numberProgress = 0;
                return true;
            }
        }
        return false;
    }

    private boolean readFixed(ByteBuf in, int to, int width) {
        while (position < to) {
            int before = numberProgress == 0 ? 0 : number << Byte.SIZE;
            number = before | (in.getByte(position++) & 0xff);
            if (++numberProgress == width) {
                numberProgress = 0;
                return true;
            }
        }
        return false;
    }
}
