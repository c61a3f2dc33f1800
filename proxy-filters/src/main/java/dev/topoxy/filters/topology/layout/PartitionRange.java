package dev.topoxy.filters.topology.layout;

/** A number of partitions or tasks, as far as it is known. Both bounds are inclusive. */
public record PartitionRange(int min, int max) {

    static final PartitionRange ANY = new PartitionRange(1, Integer.MAX_VALUE);

    public static PartitionRange of(int count) {
        return new PartitionRange(count, count);
    }

    public boolean isExact() {
        return min == max;
    }

    public boolean contains(int count) {
        return min <= count && count <= max;
    }

    /** Returns the range of the larger of two numbers. */
    PartitionRange larger(PartitionRange other) {
        return new PartitionRange(Math.max(min, other.min), Math.max(max, other.max));
    }

    /** Returns the range of a number that is one of the two. */
    PartitionRange either(PartitionRange other) {
        return new PartitionRange(Math.min(min, other.min), Math.max(max, other.max));
    }

    /** Returns text such as "4", "2 to 4" or "at least 4". */
    @Override
    public String toString() {
        if (isExact()) {
            return String.valueOf(min);
        }
        return max == Integer.MAX_VALUE ? "at least " + min : min + " to " + max;
    }
}
