package dev.topoxy.monitor.report.timeline;

/** What the stored copy of a timeline lacks. Each constant includes those before it. */
enum Unsaved {
    NOTHING,

    /** What changes all the time: the lag, and the duration of an open problem. */
    DETAILS,

    /** A new entry, a repetition of an event, or the end of a problem. */
    EVENTS,

    /** An entry that a user has been shown, and that a crash must therefore not lose. */
    SHOWN_ENTRIES;

    static Unsaved between(Timeline saved, Timeline current) {
        if (saved.equals(current)) {
            return NOTHING;
        }
        if (!saved.lacks(current)) {
            return DETAILS;
        }
        return saved.lacksShown(current) ? SHOWN_ENTRIES : EVENTS;
    }

    static Unsaved between(DayOfLag saved, DayOfLag current) {
        return saved.lacks(current) ? DETAILS : NOTHING;
    }

    Unsaved and(Unsaved other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
