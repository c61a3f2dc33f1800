package dev.topoxy.it.health.day;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** What {@link Laws} and {@link EventLaws} judge. A day fails if one of these has judged nothing. */
enum Law {
    /** A list that says that it is complete has each application that has committed for a while. */
    COMPLETE_LIST,
    /** A status other than unknown comes from a recent diagnosis. */
    RECENT_STATUS,
    REASON_FOR_UNKNOWN,
    /** A healthy application has a lag. */
    PROOF_OF_HEALTH,
    NO_FALSE_ALL_CLEAR,
    NO_FALSE_ALARM,
    LAG,
    /** A proxy that was paused does not show a lag from before its pause, except as an estimate. */
    LAG_AFTER_PAUSE,
    INPUT_RATE,
    OUTPUT_RATE,
    VERSION,
    PROTOCOL,
    /** The chart's line ends with a recent sample of the lag, and never with the peak of a longer interval. */
    LAST_POINT,
    PROBLEM_EVENT,
    VERSION_EVENT,
    MEMBER_EVENT,
    /** An error, a rebalance without a join or a departure, or records that are read again. */
    SIDE_EFFECT_EVENT;

    /** Returns the laws that must have judged each view of an application. */
    static Set<Law> forEachViewOf(Facts application) {
        Set<Law> laws = EnumSet.of(COMPLETE_LIST, RECENT_STATUS, PROOF_OF_HEALTH, LAG, MEMBER_EVENT);
        if (application.lastRun().isPresent()) {
            laws.addAll(EnumSet.of(INPUT_RATE, VERSION, PROTOCOL, VERSION_EVENT));
        }
        return laws;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
