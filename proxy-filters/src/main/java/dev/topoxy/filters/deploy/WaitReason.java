package dev.topoxy.filters.deploy;

/** Why the proxy holds back the join of an instance. The names of the constants are used in the API and in metrics. */
public enum WaitReason {
    /** The broker rejects the topics or the protocol of the instance while the running version has members. */
    RUNNING_VERSION("the instances of the running version to stop"),
    DESCRIPTION_STORE("the description store or plugin, which is unavailable: see the proxy log"),
    /** Members with the same topics run a version that the instance cannot be compared with. */
    RUNNING_DESCRIPTION("the topology description of the running instances, or for these to stop"),
    /** Anything else, such as a slow broker, or a rebalance of classic members. */
    REVIEW("the comparison with the running version, which has not finished: see the proxy log");

    private final String awaited;

    WaitReason(String awaited) {
        this.awaited = awaited;
    }

    /** Returns what the instance waits for, as the end of a sentence that begins with "It waits for". */
    public String awaited() {
        return awaited;
    }
}
