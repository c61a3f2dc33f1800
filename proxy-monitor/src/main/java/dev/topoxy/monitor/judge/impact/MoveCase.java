package dev.topoxy.monitor.judge.impact;

import java.util.Locale;

/** The kinds of state that get to a larger topic in different ways. Each has a section in docs/move.md. */
public enum MoveCase {
    TABLES,
    WINDOWS_AND_JOINS,
    COUNTS_AND_SUMS;

    static final String OTHERWISE = "If the check fails, move to a new topic: docs/move.md.";

    /** Returns the section of the manual. */
    public String guide() {
        return "docs/move.md#" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
