package dev.topoxy.testkit.topics;

/**
 * More partitions for an input, or with 0 of them a switch from the classic to the streams protocol.
 *
 * @param confirmsWaivers whether the user confirms true waivers at once, and not only when the plan would end
 */
public record Change(String protocol, String input, int added, Twist twist, boolean confirmsWaivers) {

    public static final Change SWITCH = new Change("classic", "a", 0, Twist.NONE, false);

    /** What else is true of an application when it changes. */
    public enum Twist {
        NONE,
        BACKLOG,
        /** It has {@code auto.offset.reset=latest}. */
        LATEST_IN_SETTINGS,
        /** It has {@code main.consumer.auto.offset.reset=latest}, which overrides the setting without a prefix. */
        LATEST_WITH_PREFIX,
        /** Its sources have their own reset policy, which overrides all settings. */
        LATEST_IN_CODE,
        /** Unless a step stops it, the producer only finds the new partitions after the last step. */
        OLD_PRODUCER,
        /** The input has already got one more partition, without any steps. */
        HAS_GROWN,
        /** The input has already been created again, with a third of its partitions or with one. */
        HAS_SHRUNK
    }

    /** Returns three more partitions for {@code a}. With the usual two, keys then also move between the old partitions. */
    public static Change growth(String protocol, Twist twist) {
        return new Change(protocol, "a", 3, twist, false);
    }

    /** Returns the partitions that the input has when the user first asks. */
    int sizeBefore(Shape shape) {
        return switch (twist) {
            case HAS_GROWN -> shape.sizeOf(input) + 1;
            case HAS_SHRUNK -> Math.max(1, shape.sizeOf(input) / 3);
            default -> shape.sizeOf(input);
        };
    }

    int sizeAfter(Shape shape) {
        return sizeBefore(shape) + added;
    }

    @Override
    public String toString() {
        return added == 0
                ? "switch of the protocol"
                : "%s, %s + %d, %s%s".formatted(protocol, input, added, twist, confirmsWaivers ? ", waivers" : "");
    }
}
