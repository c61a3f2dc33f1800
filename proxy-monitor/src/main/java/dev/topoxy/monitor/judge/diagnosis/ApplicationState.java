package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.monitor.model.application.Application;

/**
 * Whether an application runs, and if not, why. Each state needs its own evidence. Without evidence, the state is
 * {@link #UNKNOWN}. Any heartbeat or fetch returns the application to {@link #RUNNING}.
 */
public enum ApplicationState {
    /** A member is alive, a consumer reads or restores, or the brokers show members that use no proxy. */
    RUNNING,
    /**
     * The members stopped sending heartbeats while they waited for a broker. The state can only change to stopped a
     * minute after that wait has ended.
     */
    CUT_OFF,
    /**
     * A process still runs although its members are gone or silent. It is still connected, still reports metrics, or
     * has left the group because of its poll timeout.
     */
    HANGING,
    /**
     * The sessions of the members have expired, but their connections are still open. The process is frozen, or its
     * host or network is down.
     */
    SILENT,

    /**
     * The application is a periodic job in its declared or usual pause. If it does not return in time, it counts as
     * stopped.
     */
    BETWEEN_RUNS,
    /**
     * The members were seen to leave or disconnect, or the brokers list no members. The time for a restart has passed.
     */
    STOPPED,
    /** The group id was generated for a single process, which has ended. */
    FINISHED,
    /** The group has commits, but no consumer has been seen. MirrorMaker creates such groups in a backup cluster. */
    OFFSETS_ONLY,
    /** No member is alive, and nothing shows why. Each restart passes through this state. */
    UNKNOWN;

    public static ApplicationState of(Application application) {
        return new ApplicationAssessment(application).state();
    }

    /** Returns false if no consumer is meant to read the records, so that deleting them is not a loss. */
    public boolean needsRecords() {
        return this != FINISHED && this != OFFSETS_ONLY;
    }
}
