package dev.topoxy.monitor.observe.query;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeFeaturesOptions;
import org.apache.kafka.clients.admin.internals.InternalDescribeFeaturesResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.OffsetFetchRequest;

/**
 * Decides which groups share a call for their committed offsets. Brokers before 3.0 only accept one group in an
 * OffsetFetch request. The admin client then sends the requests of a call with its retry backoff between them, so only
 * the first few groups are answered in time. With a call for each group, it sends the same requests without a pause.
 * Thread-safe.
 */
final class OffsetFetchBatches {

    /** Whether the brokers accept several groups in a request. Empty until they have been asked. */
    private volatile Optional<Boolean> areSupported = Optional.empty();

    /** Returns the groups of each call. */
    List<Set<String>> divide(Set<String> groups) {
        return areSupported.orElse(true)
                ? List.of(groups)
                : groups.stream().map(Set::of).toList();
    }

    /** Asks a broker for its version of OffsetFetch, unless that is known. Blocks. */
    void checkSupport(Admin admin, QueryBudget budget) {
        if (areSupported.isPresent()) {
            return;
        }
        budget.spend(1);
        var options = new DescribeFeaturesOptions().timeoutMs((int) BatchParts.TIMEOUT.toMillis());
        try {
            if (admin.describeFeatures(options) instanceof InternalDescribeFeaturesResult result) {
                areSupported = Optional.ofNullable(
                                result.nodeApiVersions().get().apiVersion(ApiKeys.OFFSET_FETCH))
                        .map(versions -> versions.maxVersion() >= OffsetFetchRequest.BATCH_MIN_VERSION);
            }
        } catch (ExecutionException e) {
            // The next batch that is only partly answered leads to another attempt.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Forgets the version, because the brokers may have been upgraded or replaced. */
    void reset() {
        areSupported = Optional.empty();
    }
}
