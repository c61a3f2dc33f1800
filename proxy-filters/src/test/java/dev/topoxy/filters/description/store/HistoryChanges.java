package dev.topoxy.filters.description.store;

import java.time.Instant;
import java.util.function.UnaryOperator;

/** Changes a document as a {@link HistoryStore} with these limits does, for the tests of other packages. */
public record HistoryChanges(HistoryLimits limits) {

    public GroupDocument push(GroupDocument before, DescriptionVersion version) {
        return limits.add(before, version);
    }

    public GroupDocument observe(GroupDocument before, UnaryOperator<ObservedHistory> change, Instant now) {
        return limits.withObserved(before, change.apply(before.observed()).changed(now));
    }
}
