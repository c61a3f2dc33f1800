package dev.topoxy.filters.coordinator.version;

import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.store.DescriptionStoreException;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.StoreFullException;
import dev.topoxy.filters.support.Failures;
import dev.topoxy.filters.topology.TopologyMatch;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.slf4j.LoggerFactory;

/**
 * Decompresses stored topology descriptions for the admin API, and caches the size, topics and state stores of each
 * group's description as a {@link TopologySummary}. The reader refuses a description that needs too much heap, and
 * throttles reads of large descriptions. Thread-safe.
 */
public final class DescriptionReader {

    private static final RateLimitedLog warnings =
            new RateLimitedLog(LoggerFactory.getLogger(DescriptionReader.class), Duration.ofMinutes(1));

    /** Lets only one thread at a time create a summary, because that thread holds a whole description in memory. */
    private static final Object READING = new Object();

    private final String cluster;
    private final TopologySummaryCache cache;

    DescriptionReader(String cluster, TopologySummaryCache cache) {
        this.cluster = cluster;
        this.cache = cache;
    }

    /** Returns the summary of a group's current description, if it is cached. */
    Optional<TopologySummary> cached(GroupSummary stored, CurrentVersion current) {
        return cache.find(cluster, stored, current);
    }

    TopologySummary summarize(GroupDocument document, CurrentVersion current) {
        DescriptionVersion version = current.in(document);
        synchronized (READING) {
            TopologySummary summary = TopologySummary.of(
                    document.groupId(), version, document.allVersions().size(), description(version, 1));
            cache.put(cluster, document.summary(), current, summary);
            return summary;
        }
    }

    /** Returns the topics of a group's earlier versions, if they are cached. */
    Optional<EarlierTopics> cachedEarlier(GroupSummary stored, Optional<CurrentVersion> current) {
        return cache.findEarlier(cluster, stored, current);
    }

    /** Reads and caches the topics of a group's earlier versions. Leaves out a description that can never be read. */
    EarlierTopics summarizeEarlier(GroupDocument document, Optional<CurrentVersion> current) {
        Optional<DescriptionVersion> running = current.map(each -> each.in(document));
        var builder = new EarlierTopics.Builder(document.groupId());
        for (DescriptionVersion version : document.allVersions()) {
            if (!running.equals(Optional.of(version))) {
                add(version, builder);
            }
        }
        EarlierTopics topics = builder.build(running.flatMap(document::previous)
                .map(DescriptionVersion::storedAt)
                .orElse(Instant.MIN));
        cache.putEarlier(cluster, document.summary(), current, topics);
        return topics;
    }

    /** Returns {@link GroupDocument#numberIfPushed}, and only reads the document if that is not cached. */
    Optional<Integer> numberIfPushed(GroupSummary stored, String digest, Supplier<Optional<GroupDocument>> read) {
        return cache.findNumber(cluster, stored, digest)
                .or(() -> read.get().map(document -> {
                    int number = document.numberIfPushed(digest);
                    cache.putNumber(cluster, document.summary(), digest, number);
                    return number;
                }));
    }

    private void add(DescriptionVersion version, EarlierTopics.Builder builder) {
        version.partialTopology().ifPresent(builder::add);
        synchronized (READING) {
            ifReadable(version).ifPresent(builder::add);
        }
    }

    /**
     * Returns the description of an earlier version. Empty if the version has none, or if it can never be read.
     *
     * @throws DescriptionUnavailableException if it cannot be read now
     */
    public Optional<StreamsGroupTopologyDescription> ifReadable(DescriptionVersion version) {
        try {
            return version.origin() == DescriptionVersion.Origin.OBSERVED
                    ? Optional.empty()
                    : Optional.of(description(version, 1));
        } catch (DescriptionUnavailableException e) {
            if (e.isTemporary()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /**
     * Returns the description of a version. May block while the description is decompressed.
     *
     * @param copies memory that the caller's work needs, as a multiple of the description's size
     * @throws DescriptionUnavailableException if the description cannot be decompressed or is too large for the heap,
     *     or if the read is throttled
     */
    public StreamsGroupTopologyDescription description(DescriptionVersion version, int copies) {
        if (!cache.mayRead(version, copies)) {
            throw new DescriptionUnavailableException(
                    "Requests for large topologies are throttled. Try again in a moment, or raise"
                            + " limits.gc.pause.ms.per.minute.",
                    true);
        }
        StreamsGroupTopologyDescription description;
        try {
            description = version.description();
        } catch (RuntimeException e) {
            throw failed(e);
        }
        if (copies * HeapSize.of(description) > cache.maxDescriptionBytes()) {
            throw new DescriptionUnavailableException(
                    "The description needs more memory than this request may use. Raise -Xmx.", false);
        }
        return description;
    }

    /**
     * Like {@link #description}, but replaces each source's topic pattern with the topics that were seen to match it.
     */
    public StreamsGroupTopologyDescription runningDescription(DescriptionVersion version, int copies) {
        StreamsGroupTopologyDescription description = description(version, copies);
        return version.partialTopology()
                .map(running -> TopologyMatch.withMatchedTopics(description, running))
                .orElse(description);
    }

    /** Converts a failure of the description store to an exception whose message can be shown to users. */
    DescriptionUnavailableException failed(RuntimeException failure) {
        Throwable cause = Failures.unwrap(failure);
        if (cause instanceof StoreFullException
                || cause instanceof TopologyDescriptionTooLargeException
                || cause instanceof DescriptionStoreException) {
            return new DescriptionUnavailableException(
                    String.valueOf(cause.getMessage()), cause instanceof StoreFullException);
        }
        if (cause instanceof TimeoutException || cause instanceof RetriableException) {
            return new DescriptionUnavailableException("The store is not responding. Try again in a moment.", true);
        }
        warnings.warn(cluster, "A stored description of cluster {} cannot be read", cluster, cause);
        return new DescriptionUnavailableException("The stored description cannot be read. See the proxy log.", false);
    }
}
