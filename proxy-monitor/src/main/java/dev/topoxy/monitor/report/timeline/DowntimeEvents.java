package dev.topoxy.monitor.report.timeline;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.Problem.Severity;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Account;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Category;
import dev.topoxy.monitor.share.checkpoint.Downtime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Creates the timeline event for a time in which no proxy observed an application. */
final class DowntimeEvents {

    /** The kind of the event. Its category is that of errors, because earlier releases would drop a new category. */
    private static final String KIND = "NOT_OBSERVED";

    private DowntimeEvents() {}

    static TimelineEvent of(Downtime downtime) {
        Instant to = downtime.to();
        Account account = downtime.from()
                .map(from -> Account.of(
                        Severity.INFO,
                        "Topoxy saw nothing for " + HumanReadable.duration(from, to) + ".",
                        "It was down, or its monitor was off. What the application did in that time is unknown."))
                .orElseGet(() -> Account.of(
                        Severity.INFO,
                        "Topoxy is back after a time in which it saw nothing.",
                        "It has no record of when it went down, so the last events before that may be missing too."));
        return new TimelineEvent(
                Category.ERROR, KIND, "", downtime.from().orElse(to), to, Optional.empty(), 1, List.of(), account);
    }
}
