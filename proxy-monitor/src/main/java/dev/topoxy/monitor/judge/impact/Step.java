package dev.topoxy.monitor.judge.impact;

/**
 * The steps on the way to more partitions, in the order in which they must be taken. A step has the same number in every
 * answer and in docs/partitions.md, so an answer that leaves steps out has gaps in its numbers.
 */
public enum Step {
    FIND_USERS(Kind.FIND_USERS, "Find all users"),
    DESCRIBE(Kind.DESCRIBE, "Show Topoxy the topology"),
    CHECK_STATE(Kind.CONFIRM, "Check its state"),
    CHECK_ORDER(Kind.CONFIRM, "Check that it accepts late records"),
    RESET_POLICY(Kind.CONFIRM, "Check its reset policy"),
    FIX_SIZES(Kind.CONFIRM, "Fix the size of its repartition topics"),
    CHECK_RECORDS(Kind.CONFIRM, "Check the topic's records"),
    CREATE_TOPIC(Kind.CREATE_TOPIC, "Create the topic of the copy"),
    ALLOW_DEPLOYMENT(Kind.ALLOW_DEPLOYMENT, "Allow the deployment"),
    DEPLOY(Kind.DEPLOY, "Keep each key in its task"),
    RESTORE_REVIEW(Kind.CONFIRM, "Set the review back"),
    STOP_PRODUCERS(Kind.STOP_PRODUCERS, "Stop the producers"),
    CATCH_UP(Kind.CATCH_UP, "Let it catch up"),
    PREPARE_MERGED_INPUT(Kind.PREPARE_MERGED_INPUT, "Prepare the merged inputs"),
    ADD_PARTITIONS(Kind.ADD_PARTITIONS, "Add the partitions"),
    FIND_PARTITIONS(Kind.FIND_PARTITIONS, "Let it find the partitions"),
    RESTART(Kind.CONFIRM, "Restart it"),
    START_PRODUCERS(Kind.START_PRODUCERS, "Start the producers"),
    CHECK_SKIPPED(Kind.CHECK_SKIPPED, "Check that it has skipped nothing"),
    RESTORE_RESET_POLICY(Kind.CONFIRM, "Set its reset policy back"),
    CHECK_PREPARATION(Kind.CONFIRM, "Check how the topic has grown");

    /** What a step asks of the user. Steps of the kind {@code CONFIRM} always end with a confirmation. */
    public enum Kind {
        FIND_USERS,
        DESCRIBE,
        CONFIRM,
        CREATE_TOPIC,
        ALLOW_DEPLOYMENT,
        DEPLOY,
        PREPARE_MERGED_INPUT,
        STOP_PRODUCERS,
        CATCH_UP,
        ADD_PARTITIONS,
        FIND_PARTITIONS,
        START_PRODUCERS,
        CHECK_SKIPPED
    }

    private final Kind kind;
    private final String title;

    Step(Kind kind, String title) {
        this.kind = kind;
        this.title = title;
    }

    @SuppressWarnings("EnumOrdinal") // A test compares the numbers with those in the manual.
    public int number() {
        return ordinal() + 1;
    }

    public Kind kind() {
        return kind;
    }

    public String title() {
        return title;
    }

    boolean isBefore(Step other) {
        return compareTo(other) < 0;
    }

    /** Returns whether a team can take the step without waiting for the earlier steps of other teams. */
    boolean isPreparation() {
        return isBefore(STOP_PRODUCERS);
    }
}
