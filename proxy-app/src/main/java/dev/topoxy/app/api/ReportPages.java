package dev.topoxy.app.api;

import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.HttpException;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.coordinator.version.DescriptionUnavailableException;
import dev.topoxy.monitor.view.Applications;
import dev.topoxy.monitor.view.Coverage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Divides a report on all applications into pages. Each application may need a read from the description store, so a
 * page ends when it is large or has taken long, and not after a fixed number of applications.
 *
 * @param shortages returns a message for each part of the proxy that has reached its memory limit
 * @param maxBytes the heap after which a page ends
 */
record ReportPages(ClusterLookup clusters, Supplier<List<String>> shortages, long maxBytes) {

    private static final Duration MAX_TIME = Duration.ofSeconds(3);

    /**
     * Returns the page that the parameter {@code offset} selects, or a page for the application in {@code group}.
     *
     * @param all returns the sorted names of all applications
     * @param report returns the entries about one application; may block
     */
    <T, R> R page(
            AdminRequest request,
            Supplier<List<String>> all,
            Function<String, List<T>> report,
            BiFunction<List<T>, Page, R> response) {
        long start = System.nanoTime();
        Applications applications = clusters.applications(request);
        applications.demandAll();
        Optional<String> only = request.parameter("group");
        List<String> names =
                only.map(name -> List.of(known(applications, name))).orElseGet(all);
        List<T> entries = new ArrayList<>();
        List<Page.Unread> unread = new ArrayList<>();
        int next = request.number("offset", 0, 0, Integer.MAX_VALUE);
        long bytes = 0;
        while (next < names.size()) {
            request.stopIfCancelled();
            String name = names.get(next++);
            try {
                List<T> found = report.apply(name);
                entries.addAll(found);
                bytes += HeapSize.of(found);
            } catch (DescriptionUnavailableException e) {
                Page.Unread failed = new Page.Unread(name, String.valueOf(e.getMessage()), e.isTemporary());
                unread.add(failed);
                bytes += HeapSize.of(failed);
            }
            if (bytes > maxBytes || System.nanoTime() - start > MAX_TIME.toNanos()) {
                break;
            }
        }
        Coverage coverage = new Coverage(applications);
        List<String> gaps = Stream.concat(coverage.gaps().stream(), shortages.get().stream())
                .toList();
        return response.apply(
                entries, new Page(names.size(), next < names.size() ? next : null, unread, gaps, coverage.limits()));
    }

    private static String known(Applications applications, String name) {
        if (applications.groups().lookUp(name).isEmpty()
                && applications.find(name).isEmpty()) {
            throw HttpException.notFound("There is no such group.");
        }
        return name;
    }
}
