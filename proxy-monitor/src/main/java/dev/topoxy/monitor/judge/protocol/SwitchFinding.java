package dev.topoxy.monitor.judge.protocol;

/** One consequence of {@code group.protocol=streams}. The text says what to do, and may have names from clients. */
public record SwitchFinding(Subject subject, Effect effect, String text) {

    /** What the finding is about. */
    public enum Subject {
        BROKERS(true),
        CLIENT_VERSION(true),
        STATIC_MEMBERS(true),
        MEMBERS(true),
        TOPIC_PATTERNS(true),
        INTERNAL_INPUTS(true),
        PARTITIONS(true),
        STALLED_TASKS(true),
        INTERACTIVE_QUERIES(false),
        STANDBYS(false),
        WARM_UPS(false),
        SESSION_TIMEOUT(false),
        DEPLOYMENTS(false),
        TOOLS(false),
        CLIENT_SETTINGS(false);

        private final boolean canStop;

        Subject(boolean canStop) {
            this.canStop = canStop;
        }
    }

    /** What happens to the application, the worst first. */
    public enum Effect {
        STOPS,
        CHANGES,
        /** Topoxy could not check it. */
        UNKNOWN
    }

    /** Returns whether Topoxy could not check something that would keep the application from starting. */
    public boolean mayStop() {
        return effect == Effect.UNKNOWN && subject.canStop;
    }
}
