package dev.topoxy.monitor.replay;

import dev.topoxy.filters.testkit.VirtualTime.VirtualProcess;
import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.share.transport.FleetTopic;
import dev.topoxy.monitor.share.transport.FleetTransport;
import dev.topoxy.monitor.share.transport.GroupSubscription;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The topic through which proxies share their summaries, with the delays and outages of the real one. */
public final class MemoryFleet {

    private static final Duration POLL = Duration.ofSeconds(1);
    private static final int POLLS_PER_CONFIRMATION = 5;

    /** The time until the next write, and the time that it may take. */
    private static final int POLLS_TO_NOTICE_OUTAGE = 18;

    private static final int MIN_INSYNC_REPLICAS = 2;

    @SuppressWarnings("ArrayRecordComponent") // messages are never compared
    private record Message(String groupId, byte[] bytes, Member sender) {}

    private final SplittableRandom random;
    private final IntSupplier runningBrokers;
    private final int brokersForWriting;
    private final List<Member> members = new ArrayList<>();

    MemoryFleet(Recording recording, SplittableRandom random, LongSupplier time) {
        this(random, () -> recording.truthAt(time.getAsLong()).brokers().size(), brokersForWriting(recording));
    }

    /** Creates a topic on a broker that never fails. */
    public MemoryFleet() {
        this(new SplittableRandom(0), () -> 1, 1);
    }

    private MemoryFleet(SplittableRandom random, IntSupplier runningBrokers, int brokersForWriting) {
        this.random = random;
        this.runningBrokers = runningBrokers;
        this.brokersForWriting = brokersForWriting;
    }

    /** Returns how many brokers must run so that proxies can write. One is enough for reading. */
    static int brokersForWriting(Recording recording) {
        return Math.min(
                MIN_INSYNC_REPLICAS,
                recording.truths().stream()
                        .mapToInt(truth -> truth.brokers().size())
                        .max()
                        .orElseThrow());
    }

    /** Returns the way of one process to the topic. It ends with the process. */
    public FleetTransport.Connector connectorOf(VirtualProcess process) {
        return (forSidecars, interval, receiver) -> {
            // Only a reader that starts with an interest in all groups gets each message at once.
            Duration fetchWait = receiver.subscription().isAll() ? Duration.ZERO : FleetTopic.fetchWait(interval);
            Member member = new Member(process, receiver, fetchWait);
            members.add(member);
            process.schedule(POLL.plusMillis(random.nextInt(1_000)), member::poll);
            return Optional.of(member);
        };
    }

    private final class Member implements FleetTransport {

        private final VirtualProcess process;
        private final Receiver receiver;
        private final Duration fetchWait;
        private final Queue<Message> unread = new ArrayDeque<>();

        /** Null until the reader has started. */
        private @Nullable GroupSubscription subscription;

        private int polls;
        private int pollsWithoutWrites;

        Member(VirtualProcess process, Receiver receiver, Duration fetchWait) {
            this.process = process;
            this.receiver = receiver;
            this.fetchWait = fetchWait;
        }

        private void poll() {
            pollsWithoutWrites = runningBrokers.getAsInt() < brokersForWriting ? pollsWithoutWrites + 1 : 0;
            if (pollsWithoutWrites > POLLS_TO_NOTICE_OUTAGE) {
                receiver.cutOff("This proxy is cut off from the others. Check the brokers.");
            } else if (runningBrokers.getAsInt() > 0) {
                GroupSubscription next = receiver.subscription();
                polls++;
                if (!next.equals(subscription) || polls % POLLS_PER_CONFIRMATION == 0) {
                    subscription = next;
                    receiver.receiving(next);
                }
            }
            process.schedule(POLL, this::poll);
        }

        @Override
        public boolean send(String groupId, byte[] message) {
            // The producer accepts a message before it knows that the brokers reject it.
            if (subscription != null && runningBrokers.getAsInt() >= brokersForWriting) {
                members.forEach(member -> member.offer(new Message(groupId, message, this)));
            }
            return subscription != null;
        }

        private void offer(Message message) {
            if (subscription != null && subscription.includes(message.groupId)) {
                unread.add(message);
                process.schedule(Duration.ofMillis(random.nextLong(5, Math.max(50, fetchWait.toMillis()))), this::read);
            }
        }

        private void read() {
            Message message = unread.remove();
            if (message.sender == this && !fetchWait.isZero()) {
                receiver.skippedOwn();
            } else {
                receiver.receive(message.groupId, message.bytes);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {
            members.remove(this);
        }
    }
}
