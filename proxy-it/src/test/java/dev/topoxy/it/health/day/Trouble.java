package dev.topoxy.it.health.day;

import java.util.List;

/** What the script does to an application, with the kinds of problems that are then true. */
@SuppressWarnings("ImmutableEnumChecker") // The lists are immutable.
enum Trouble {
    REFUSED_VERSION(List.of("deployment_refused"), "deployment_waiting"),
    SLOW_VERSION(List.of("falling_behind")),
    REJECTED_WRITES(List.of("record_too_large"), "records_dropped"),
    CRASH(List.of("stopped", "instance_failed"), "member_removed", "thread_died"),
    /** The consumer of the last input has left, and the others go on. */
    LOST_CONSUMER(List.of("no_progress", "falling_behind")),
    /** A classic instance does not leave its group, so its session expires. */
    PROTOCOL_SWITCH(List.of(), "member_removed"),
    PROXY_PAUSE(List.of()),
    PROXY_RESTART(List.of()),
    /** The broker is dead, or the application's proxy is away for so long that a session may expire. */
    OUTAGE(
            List.of(),
            "broker_unavailable",
            "member_removed",
            "no_progress",
            "falling_behind",
            "restoring",
            "thread_died");

    /** These can be true at any time, because other tests use the same cores. */
    static final List<String> OF_BUSY_MACHINE = List.of("proxy_slow", "broker_slow");

    private final List<String> names;
    private final List<String> effects;

    Trouble(List<String> names, String... effects) {
        this.names = names;
        this.effects = List.of(effects);
    }

    /** Returns the kinds of which one must be reported. Without any, no problem is required. */
    List<String> names() {
        return names;
    }

    boolean explains(String kind) {
        return names.contains(kind) || effects.contains(kind);
    }
}
