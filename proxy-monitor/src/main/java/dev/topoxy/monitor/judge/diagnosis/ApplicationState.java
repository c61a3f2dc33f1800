package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.monitor.model.application.Application;

/**
 * Whether an application runs. Each state needs its own evidence, and becomes {@link #UNKNOWN} without it. A heartbeat
 * or a fetch leads back to {@link #RUNNING}.
 */
public enum ApplicationState {
    /** A member is alive, a consumer reads or restores, or the brokers show members that use no proxy. */
    RUNNING,
    /** Its members fell silent while they waited for a broker. It can be stopped a minute after that wait. */
    CUT_OFF,
    /** A process has outlived its members: it is still connected, reports metrics, or has left at its poll timeout. */
    HANGING,
    /** Its sessions have ended, but its connections have not. Its process is frozen, or its host or network is down. */
    SILENT,

    /** It is a job in its declared or usual pause. It is stopped once it is late. */
    BETWEEN_RUNS,
    /** Its members were seen to leave or disconnect, or the brokers list none, and a restart would be over. */
    STOPPED,
    /** Its group was made up for one process, which has gone. */
    FINISHED,
    /** It has commits, but no consumer has shown itself. MirrorMaker creates such groups in a backup cluster. */
    OFFSETS_ONLY,
    /** No member is alive, and nothing shows why. Each restart passes through this state. */
    UNKNOWN;

    public static ApplicationState of(Application application) {
        return new ApplicationAssessment(application).state();
    }

    /** Returns false if nobody is meant to read the records, so that their deletion is no loss. */
    public boolean needsRecords() {
        return this != FINISHED && this != OFFSETS_ONLY;
    }
}
