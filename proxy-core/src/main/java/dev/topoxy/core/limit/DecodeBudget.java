package dev.topoxy.core.limit;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Limits the heap that filters use while they handle requests. All connections share the budget. A limit is needed
 * because a decoded request can be far larger than its frame. For example, an empty string takes one byte on the wire
 * but dozens of bytes when decoded. A client can send a long array of such strings even before it logs in.
 *
 * <p>The cost of a request is the heap that it may need when decoded. A request whose cost does not fit into the budget
 * waits. Other requests may overtake the waiting request, but only until their total cost reaches the size of the
 * budget. Small requests, such as heartbeats, may always overtake.
 *
 * <p>All clients that a broker has not accepted yet may use a quarter of the budget together. A single connection may
 * also use only a quarter, but this limit does not apply to a connection that holds just one request. Thread-safe.
 *
 * <p>For example, with a budget of 32 MiB, a request is small if it costs at most 128 KiB. The larger requests may use
 * 28 MiB together. The clients that are not accepted yet may use 8 MiB together.
 *
 * <p>The cost is estimated from the frame: 8 bytes for each byte, plus 96 bytes for each byte whose value could be the
 * length of a short string or array. A frame of 1,000 bytes with 100 such bytes costs 8 * 1,000 + 96 * 100 = 17,600
 * bytes.
 */
public final class DecodeBudget {

    /**
     * Maximum heap per decoded string or array: an object with its header, its reference in a list and the garbage from
     * reading it.
     */
    private static final int BYTES_PER_ELEMENT = 96;

    /**
     * Maximum heap per byte of the frame. The worst case is an array of large integers, in which every four bytes
     * become an object in a list. Text needs far less.
     */
    private static final int BYTES_PER_BYTE = 8;

    /** Strings and arrays below this length become objects that are large compared to their size on the wire. */
    private static final int SHORT_LENGTH = 0x20;

    /**
     * A request is not charged to the budget if it costs at most this much, and its connection has no other decoded
     * request.
     */
    private static final int FREE_BYTES = 4096;

    /**
     * The budget is divided by this number to get the maximum cost of a small request. Heartbeats must not wait behind
     * large requests.
     */
    private static final int SMALL_PART = 256;

    /** The budget is divided by this number to get the part that is reserved for small requests. */
    private static final int RESERVED_PART = 8;

    /**
     * The budget is divided by this number to get the limit of one connection, and also the combined limit of all
     * clients that are not accepted yet.
     */
    private static final int LIMITED_PART = 4;

    private final HeapShare share;
    private final Throttle throttle = new Throttle();
    private final Set<Reservation> waiting = new LinkedHashSet<>();
    private long usedByLarge;
    private long usedByUnaccepted;

    /** Creates a budget that manages the given part of the heap. No other code may use that part. */
    public DecodeBudget(HeapShare share) {
        this.share = share;
    }

    /** Returns the number of waiting requests. */
    public synchronized int waiting() {
        return waiting.size();
    }

    /**
     * Returns an upper bound for the heap that a frame uses when decoded. Assumes that every byte with a value below 32
     * is the length of a short string or array.
     */
    public static long cost(ByteBuf frame) {
        int[] elements = {0};
        frame.forEachByte(value -> {
            if (value >= 0 && value < SHORT_LENGTH) {
                elements[0]++;
            }
            return true;
        });
        return (long) BYTES_PER_BYTE * frame.readableBytes() + (long) BYTES_PER_ELEMENT * elements[0];
    }

    /**
     * Returns the heap for the beginning of an oversized request: a copy of its bytes, and the strings that a filter
     * reads from the copy. The result never exceeds the limit for clients that are not accepted yet.
     */
    public long costOfBeginning(int bytes) {
        return Math.min(limited(), (long) (Byte.BYTES + Character.BYTES) * bytes);
    }

    /**
     * Returns whether a request of this cost can ever be decoded.
     *
     * @param clientAccepted whether the broker has accepted the client
     */
    public boolean canHold(long cost, boolean clientAccepted) {
        return cost <= (clientAccepted ? share.capacity() - reserved() : limited());
    }

    private long reserved() {
        return share.capacity() / RESERVED_PART;
    }

    private long limited() {
        return share.capacity() / LIMITED_PART;
    }

    /** Returns the throttle, which limits how often a client may have large requests decoded. */
    public Throttle throttle() {
        return throttle;
    }

    /** Returns the part of the heap that this budget manages. */
    public HeapShare share() {
        return share;
    }

    /**
     * Reserves more heap for a request that is being handled. This method never waits, because the request already
     * holds memory that other requests may be waiting for.
     *
     * @return empty if too little heap is free, or if the reservation would take more than half of the budget
     */
    public synchronized Optional<Reservation> tryReserve(long bytes) {
        Reservation reservation = new Reservation(new Account(), bytes, true);
        if (bytes <= share.capacity() / 2 && reservation.tryGrant()) {
            return Optional.of(reservation);
        }
        share.reject(bytes);
        return Optional.empty();
    }

    public Account newAccount() {
        return new Account();
    }

    /** The memory that one connection uses. Guarded by the budget's lock. */
    public final class Account {
        private int decoded;
        private long held;

        /**
         * Reserves heap for a request, immediately or as soon as it fits.
         *
         * @param clientAccepted whether the broker has accepted the client
         */
        public Reservation reserve(long cost, boolean clientAccepted) {
            Reservation reservation;
            List<Reservation> granted;
            synchronized (DecodeBudget.this) {
                boolean free = cost == 0 || (decoded == 0 && cost <= FREE_BYTES);
                reservation = new Reservation(this, free ? 0 : cost, clientAccepted);
                if (free) {
                    reservation.grantNow();
                    granted = List.of(reservation);
                } else {
                    waiting.add(reservation);
                    granted = grant();
                }
            }
            granted.forEach(each -> each.granted.complete(null));
            return reservation;
        }
    }

    /** A reservation of heap for one request. The reservation may not have been granted yet. */
    public final class Reservation {
        private final Account account;
        private final long cost;
        private final boolean clientAccepted;
        private final CompletableFuture<Void> granted = new CompletableFuture<>();
        private long passedBy;
        private boolean taken;

        private Reservation(Account account, long cost, boolean clientAccepted) {
            this.account = account;
            this.cost = cost;
            this.clientAccepted = clientAccepted;
        }

        /**
         * Returns a future that completes when the request may be decoded. The future may complete on a thread that
         * released another reservation.
         */
        public CompletableFuture<Void> granted() {
            return granted;
        }

        private boolean isSmall() {
            return cost <= share.capacity() / SMALL_PART;
        }

        private boolean isWithinLimits() {
            return (account.held == 0 || account.held + cost <= limited())
                    && (clientAccepted || usedByUnaccepted + cost <= limited());
        }

        private boolean tryGrant() {
            boolean fits = isSmall() || usedByLarge + cost <= share.capacity() - reserved();
            if (fits && share.tryAcquireQuietly(cost)) {
                grantNow();
                return true;
            }
            return false;
        }

        private void grantNow() {
            taken = true;
            account.decoded++;
            count(cost);
        }

        private void count(long bytes) {
            account.held += bytes;
            usedByLarge += isSmall() ? 0 : bytes;
            usedByUnaccepted += clientAccepted ? 0 : bytes;
        }

        /** Releases the heap, or stops waiting for it. */
        public void release() {
            List<Reservation> next;
            synchronized (DecodeBudget.this) {
                if (taken) {
                    taken = false;
                    account.decoded--;
                    count(-cost);
                    share.release(cost);
                } else {
                    waiting.remove(this);
                }
                next = grant();
            }
            next.forEach(each -> each.granted.complete(null));
        }
    }

    /** Removes the reservations that fit from the queue, in order of arrival, and returns them. */
    private List<Reservation> grant() {
        if (waiting.isEmpty()) {
            return List.of();
        }
        List<Reservation> next = new ArrayList<>(1);
        Reservation first = null;
        for (Iterator<Reservation> all = waiting.iterator(); all.hasNext(); ) {
            Reservation each = all.next();
            boolean mayPass = first == null || each.isSmall() || first.passedBy + each.cost <= share.capacity();
            if (!mayPass || !each.isWithinLimits()) {
                continue;
            }
            if (each.tryGrant()) {
                all.remove();
                next.add(each);
                if (first != null) {
                    first.passedBy += each.cost;
                }
            } else if (first == null) {
                first = each;
            }
        }
        return next;
    }
}
