package dev.topoxy.app.http;

import dev.topoxy.app.http.AdminConnections.Connection;
import dev.topoxy.core.limit.HeapReservation;
import dev.topoxy.core.limit.HeapShare;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The connections that receive server-sent events. An event contains the response to a request. The request is repeated
 * at regular intervals, once for all connections that sent the same one. A connection gets an event if the response has
 * changed. A slow reader misses events, but always gets the newest one.
 *
 * <p>Used only on the event loop of the admin port.
 */
final class EventStreams {

    /** Media type of server-sent events. */
    static final String TYPE = "text/event-stream";

    private static final int MAX_CONNECTIONS = 32;
    private static final int INTERVAL_SECONDS = 2;

    /** The number of failures in a row after which clients must not show the last event as current. */
    private static final int MAX_FAILURES = 3;

    private static final long KEEP_ALIVE_NANOS = Duration.ofSeconds(14).toNanos();

    private final Router router;
    private final HeapShare share;
    private final EventExecutor eventLoop;
    private final Map<Key, Source> sources = new HashMap<>();
    private @Nullable ScheduledFuture<?> timer;

    /**
     * Creates an instance with no connections.
     *
     * @param share heap share that is charged for events until all connections have received them
     */
    EventStreams(Router router, HeapShare share, EventExecutor eventLoop) {
        this.router = router;
        this.share = share;
        this.eventLoop = eventLoop;
    }

    /** Identifies identical requests. */
    private record Key(List<String> path, Map<String, List<String>> query) {}

    /** An event. Its memory is released when it is no longer the newest one and has been sent to all connections. */
    private static final class Event {
        private final ByteBuf content;
        private final HeapReservation memory;
        private int users = 1;

        private Event(WrittenResponse response, HeapReservation memory) {
            this.content = AdminRequestHandler.content(response.body());
            this.memory = memory;
        }

        private void release() {
            users--;
            if (users == 0) {
                content.release();
                memory.close();
            }
        }
    }

    private static final class Listener {
        private final ChannelHandlerContext ctx;
        private final Connection connection;
        private boolean writing;
        private long writtenNanos;
        private @Nullable Event last;

        private Listener(ChannelHandlerContext ctx, Connection connection) {
            this.ctx = ctx;
            this.connection = connection;
        }
    }

    private static final class Source {
        private final AdminRequest request;
        private final Set<Listener> listeners = new HashSet<>();
        private Event newest;
        private Optional<String> tag;
        private boolean repeating;
        private int failures;

        private Source(AdminRequest request, Event newest, Optional<String> tag) {
            this.request = request;
            this.newest = newest;
            this.tag = tag;
        }

        private void replace(Event event, Optional<String> newTag) {
            newest.release();
            newest = event;
            tag = newTag;
        }
    }

    /** Returns whether another connection can receive events. */
    boolean hasRoom() {
        return sources.values().stream()
                        .mapToInt(source -> source.listeners.size())
                        .sum()
                < MAX_CONNECTIONS;
    }

    /**
     * Sends events on a connection until it is closed. The head of the response must already have been written.
     *
     * @param response response to the request, which is the first event
     * @param memory reservation for the response; ownership passes to this object
     */
    void add(
            ChannelHandlerContext ctx,
            Connection connection,
            AdminRequest request,
            WrittenResponse response,
            HeapReservation memory) {
        Key key = new Key(request.path(), request.query());
        Event first = new Event(response, memory);
        Source source = sources.get(key);
        if (source == null) {
            source = new Source(request, first, response.tag());
            sources.put(key, source);
        } else if (source.tag.equals(response.tag())) {
            first.release();
        } else {
            source.replace(first, response.tag());
        }
        Source joined = source;
        Listener listener = new Listener(ctx, connection);
        source.listeners.add(listener);
        ctx.channel().closeFuture().addListener(closed -> remove(key, joined, listener));
        send(source, listener);
        if (timer == null) {
            timer = eventLoop.scheduleWithFixedDelay(
                    this::repeatAll, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void remove(Key key, Source source, Listener listener) {
        source.listeners.remove(listener);
        if (source.listeners.isEmpty() && sources.remove(key, source)) {
            source.newest.release();
        }
        if (sources.isEmpty() && timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void repeatAll() {
        // Copies, because a failed write removes its listener immediately.
        for (Source source : List.copyOf(sources.values())) {
            List.copyOf(source.listeners).forEach(listener -> send(source, listener));
            if (!source.repeating) {
                repeat(source);
            }
        }
    }

    private void repeat(Source source) {
        source.repeating = true;
        HeapReservation memory = new HeapReservation(share);
        router.handle(source.request.again(source.tag, memory), eventLoop, response -> {
            source.repeating = false;
            boolean failed = response.status() != 200 && response.status() != 304;
            source.failures = failed ? source.failures + 1 : 0;
            if (response.status() == 200 && !source.listeners.isEmpty()) {
                source.replace(new Event(response, memory), response.tag());
                List.copyOf(source.listeners).forEach(listener -> send(source, listener));
                return;
            }
            memory.close();
            if (response.status() == 404 || source.failures == MAX_FAILURES) {
                // The client gets the reason when it connects again.
                List.copyOf(source.listeners).forEach(listener -> listener.ctx.close());
            }
        });
    }

    /**
     * Sends the newest event, or a comment to keep the connection alive. Does nothing while the previous write is
     * pending.
     */
    private static void send(Source source, Listener listener) {
        Event event = source.newest;
        boolean isNew = listener.last != event;
        long now = System.nanoTime();
        if (listener.writing || !(isNew || now - listener.writtenNanos > KEEP_ALIVE_NANOS)) {
            return;
        }
        listener.last = event;
        listener.writing = true;
        listener.writtenNanos = now;
        listener.connection.responding();
        event.users++;
        ByteBuf content =
                isNew ? event.content.retainedDuplicate() : Unpooled.copiedBuffer(":\n\n", StandardCharsets.UTF_8);
        listener.ctx.writeAndFlush(new DefaultHttpContent(content)).addListener(written -> {
            listener.writing = false;
            listener.connection.responded();
            event.release();
            if (written.isSuccess()) {
                send(source, listener);
            } else {
                listener.ctx.close();
            }
        });
    }
}
