package dev.topoxy.monitor.judge.diagnosis;

/** All warnings about the harm that an operator can do while fixing a problem or risk. */
public enum Caution {
    LOCAL_STATE("Keep the local state of the instances, which may be the only copy."),
    REBUILD("Rebuilding the state repeats all output, and loses what the input no longer has."
            + " It gives wrong results for some topologies, so read docs/problems.md#rebuild-the-state first."),
    GROWN_INPUT("Follow docs/problems.md#an-input-has-grown, which also says which results stay wrong."
            + " Growing the internal topics, or a rebuild alone, can split a key's state between tasks."),
    GROWN_GLOBAL_TABLE(
            "An instance that loads the table from the start, as without its local state, may replace a key's"
                    + " row with an older one from the key's former partition."),
    REBUILD_FOR_STREAM_TIME(
            "If you cannot wait for the clock, see docs/problems.md#rebuild-the-state, which repeats all output, and"
                    + " does not suit all topologies."),
    MOVE_OFFSETS("Going back to the skipped records repeats all later records: see docs/problems.md#move-offsets."),
    KEEP_OFFSETS("Do not move the offsets back to them, because the stores would get all later records twice."),
    RESTART_REPEATS("It still fetches new records, which a restart would repeat."),
    ADD_PARTITIONS("Only add partitions to a topic that has never had records, because that moves its keys."),
    REPARTITION_FOR_JOIN("After `repartition()`, the join can miss keys that your serde does not write back as the same"
            + " bytes, or that the producers do not partition as Java's default does."),
    NEW_DISK("A new disk loses the records that no other replica has."),
    SHIFTED_STORE("A store whose generated name has shifted starts empty."),
    OLD_STATE("What the new version has processed is missing in the old state."),
    MIXED_STATE("A store whose name has passed to another store stays wrong, because both have written its changelog."
            + " Only docs/problems.md#rebuild-the-state repairs it, which does not suit all topologies."),
    ACL_PREFIX("Check first that nobody else has names that start with `%s-`: the command opens them to this user."),
    ACL_LOCKOUT("If the brokers set `allow.everyone.if.no.acl.found`, the command skips ACLs that could lock"
            + " others out. If that setting is false, set `ALLOW_EVERYONE=false`."),
    DISK_SPACE("With %s, it keeps more, which takes disk space%s."),
    COMPACTION("Compaction saves that space, but deletes older values for good, and rejects"
            + " records without a key: see docs/risks.md#compact-a-topic."),
    TOO_FEW_REPLICAS("Make sure of three replicas before you raise it, or writes fail whenever a broker restarts."),
    TWO_REPLICAS_DOWN("Writes then fail while two are down."),
    NEEDED_FOR_ROLLBACK("They may hold the only copy of the old state, which a rollback needs."),
    FOREIGN_TOPIC("Topoxy goes by the name of %s, which may belong to somebody else.");

    private final String template;

    Caution(String template) {
        this.template = template;
    }

    /** Returns the sentences, with {@code %s} for each value. */
    public String template() {
        return template;
    }
}
