package dev.topoxy.monitor.limit;

import java.time.Instant;

/** Reads what a {@link PackedOutput} has collected. That data never leaves the process, so it needs no checks. */
final class PackedInput {

    private final byte[] numbers;
    private final Object[] references;
    private int position;
    private long lastSecond;

    PackedInput(byte[] numbers, Object[] references) {
        this.numbers = numbers;
        this.references = references;
    }

    long readNumber() {
        long bits = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = numbers[position++];
            bits |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return (bits >>> 1) ^ -(bits & 1);
            }
        }
    }

    Instant readInstant() {
        lastSecond += readNumber();
        return Instant.ofEpochSecond(lastSecond, readNanos());
    }

    int readNanos() {
        int fraction = readInt();
        return fraction < 0 ? -fraction : fraction * PackedOutput.NANOS_PER_MILLI;
    }

    int readInt() {
        return (int) readNumber();
    }

    boolean readBoolean() {
        return readNumber() != 0;
    }

    Object readReference() {
        return references[readInt()];
    }
}
