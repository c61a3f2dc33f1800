package dev.topoxy.app.api;

import dev.topoxy.core.limit.DecodeBudget;
import dev.topoxy.core.limit.DecodeBudget.Reservation;
import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.application.NotAvailableException;
import org.jspecify.annotations.Nullable;

/**
 * The heap for one layout. A layout can briefly need more than the whole share of the admin port, so it counts as a
 * large request in the {@link DecodeBudget}. Other large requests may wait for it, but heartbeats do not. Not
 * thread-safe.
 */
final class LayoutMemory implements AutoCloseable {

    private static final long MAX_BYTES = HeapShare.of(HeapOwner.REQUESTS).capacity() / 4 * 3;

    private @Nullable Reservation reservation;
    private long reservedBytes;

    /**
     * Ensures that at least this many bytes are reserved.
     *
     * @throws NotAvailableException if the memory is not available immediately
     */
    void growTo(long bytes) {
        if (bytes <= reservedBytes) {
            return;
        }
        if (bytes > MAX_BYTES) {
            throw new NotAvailableException("The drawing needs more memory than it may use. Raise -Xmx.", false);
        }
        close();
        reservation =
                new DecodeBudget(HeapShare.of(HeapOwner.REQUESTS)).newAccount().reserve(bytes, true);
        if (!reservation.granted().isDone()) {
            throw new NotAvailableException(
                    "Client requests are using the memory for drawings. Try again in a moment, or raise -Xmx.", true);
        }
        reservedBytes = bytes;
    }

    @Override
    public void close() {
        if (reservation != null) {
            reservation.release();
        }
    }
}
