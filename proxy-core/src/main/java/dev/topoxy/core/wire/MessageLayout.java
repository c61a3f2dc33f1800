package dev.topoxy.core.wire;

import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Describes how a request or response is encoded, as a list of instructions that a {@link LayoutWalker} follows to
 * parse a frame. A layout is built once per API and version and shared by all frames. Each instruction is an int. The
 * lowest four bits hold the kind of instruction, the next bit is the flag {@link #STOPS}, and the remaining bits hold
 * the operand.
 */
public final class MessageLayout {

    static final int KIND_MASK = 0xf;

    /**
     * Makes the walker return to its caller after the instruction. For a string or bytes, the walker returns after it
     * has read the length, and before it skips the content.
     */
    static final int STOPS = 0x10;

    static final int OPERAND_SHIFT = 5;

    /** The number of bits for the width in the operand of {@link #NUMBER}. */
    static final int WIDTH_BITS = 4;

    /** Skips a fixed number of bytes, which is the operand. */
    static final int SKIP = 0;
    /** A compact string, compact bytes or records: length + 1 as a varint, then the bytes. */
    static final int COMPACT = 1;
    /** A string in the older format: the length as an int16, then the bytes. */
    static final int CLASSIC_STRING = 2;
    /** The number of elements + 1 as a varint. Jumps to the operand if there are none. */
    static final int COMPACT_ARRAY = 3;
    /** The number of elements as an int32. Jumps to the operand if there are none. */
    static final int CLASSIC_ARRAY = 4;
    /** The number of tagged fields as a varint. Jumps to the operand if there are none. */
    static final int TAG_COUNT = 5;
    /** The tag of a tagged field. */
    static final int TAG_NUMBER = 6;
    /** The size of a tagged field's payload. */
    static final int TAG_SIZE = 7;
    /** Skips the payload of a tagged field. {@link #TAG_SIZE} has read its size. */
    static final int TAG_PAYLOAD = 8;
    /** The end of an element. Jumps back to the operand if there are more elements. */
    static final int NEXT = 9;
    /** Returns to the walker's caller as soon as at least one more byte is available. */
    static final int MARK_BYTE = 10;
    /** Returns to the walker's caller. */
    static final int MARK = 11;
    /** An int16. Returns to the walker's caller, which can get its value. */
    static final int INT16 = 12;

    /** Bytes or records in the older format: the length as an int32, then the bytes. */
    static final int CLASSIC_BYTES = 13;

    /**
     * An integer that the walker stores in an array for its caller. The operand holds the index in that array, and the
     * integer's width in bytes.
     */
    static final int NUMBER = 14;

    /** The end of the layout. */
    static final int END = 15;

    static final MessageLayout EMPTY = of(nothing -> {});

    private final int[] instructions;
    private final int depth;

    private MessageLayout(int[] instructions, int depth) {
        this.instructions = instructions;
        this.depth = depth;
    }

    /** Returns the instructions. Callers must not modify the array. */
    public int[] instructions() {
        return instructions;
    }

    /** Returns the maximum nesting depth of arrays and tagged fields. */
    public int depth() {
        return depth;
    }

    public static MessageLayout of(Consumer<Builder> fields) {
        Builder builder = new Builder();
        fields.accept(builder);
        builder.add(END, 0);
        return new MessageLayout(Arrays.copyOf(builder.instructions, builder.length), builder.deepest);
    }

    /** Builds a layout from the fields in their encoded order. */
    public static final class Builder {
        private int[] instructions = new int[32];
        private int length;
        private int nesting;
        private int deepest;

        private Builder() {}

        public Builder skip(int bytes) {
            if (length > 0 && (instructions[length - 1] & KIND_MASK) == SKIP) {
                instructions[length - 1] += bytes << OPERAND_SHIFT;
                return this;
            }
            return add(SKIP, bytes);
        }

        public Builder compact() {
            return add(COMPACT, 0);
        }

        public Builder classicString() {
            return add(CLASSIC_STRING, 0);
        }

        Builder classicBytes() {
            return add(CLASSIC_BYTES, 0);
        }

        Builder number(int bytes, int index) {
            return add(NUMBER, (index << WIDTH_BITS) | bytes);
        }

        /** Returns the number of instructions so far. */
        int size() {
            return length;
        }

        void stopAfter(int instruction) {
            instructions[instruction] |= STOPS;
        }

        /** Adds an int16 that the caller of the walker reads. */
        public Builder int16() {
            return add(INT16, 0);
        }

        public Builder compactArray(Consumer<Builder> element) {
            return repeated(COMPACT_ARRAY, element);
        }

        public Builder classicArray(Consumer<Builder> element) {
            return repeated(CLASSIC_ARRAY, element);
        }

        public Builder tags() {
            return repeated(
                    TAG_COUNT, tag -> tag.add(TAG_NUMBER, 0).add(TAG_SIZE, 0).add(TAG_PAYLOAD, 0));
        }

        /**
         * Adds a section of tagged fields in which the walker returns to its caller before each tag and before each
         * payload.
         */
        public Builder markedTags() {
            return repeated(
                    TAG_COUNT,
                    tag -> tag.add(MARK_BYTE, 0)
                            .add(TAG_NUMBER, 0)
                            .add(TAG_SIZE, 0)
                            .add(MARK, 0)
                            .add(TAG_PAYLOAD, 0));
        }

        public Builder markByte() {
            return add(MARK_BYTE, 0);
        }

        private Builder repeated(int kind, Consumer<Builder> element) {
            int head = length;
            add(kind, 0);
            deepest = Math.max(deepest, ++nesting);
            element.accept(this);
            nesting--;
            add(NEXT, head + 1);
            instructions[head] |= length << OPERAND_SHIFT;
            return this;
        }

        private Builder add(int kind, int operand) {
            if (length == instructions.length) {
                instructions = Arrays.copyOf(instructions, length * 2);
            }
            instructions[length++] = (operand << OPERAND_SHIFT) | kind;
            return this;
        }
    }
}
