package dev.topoxy.app.api;

import dev.topoxy.app.api.ApplicationSummary.Description;
import dev.topoxy.monitor.limit.Packed;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.view.Applications;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Keeps the summary of each application until its next diagnosis, or until its description changes. An open page asks
 * for all summaries several times between two diagnoses. The cache needs no limit of its own, because each entry is a
 * small extract of a verdict, and is dropped after that verdict. Thread-safe.
 */
final class ApplicationSummaryCache {

    private final Map<Verdict, Packed<ApplicationSummary>> summaries = Collections.synchronizedMap(new WeakHashMap<>());

    ApplicationSummary get(Applications cluster, Verdict verdict, Description description) {
        if (!verdict.isCurrent()) {
            // Such a verdict is made anew for each request.
            return ApplicationSummary.of(cluster, verdict, description);
        }
        Packed<ApplicationSummary> known = summaries.get(verdict);
        if (known != null && description.isShownIn(known.get())) {
            return known.get();
        }
        ApplicationSummary summary = ApplicationSummary.of(cluster, verdict, description);
        summaries.put(verdict, Packed.of(summary));
        return summary;
    }
}
