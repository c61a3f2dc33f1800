package dev.topoxy.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Writes the log on a separate thread, because a write blocks while nobody reads the output. Drops and counts the
 * messages that do not fit into the buffer. Logback's {@code AsyncAppender} is not used, because it neither counts
 * dropped messages nor limits its queue in bytes.
 */
final class NonBlockingAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {

    private static final int MAX_WAITING_BYTES = 512 * 1024;

    private final Layout<ILoggingEvent> layout;
    private final PrintStream output;

    /** Guards the fields below. */
    private final Object lock = new Object();

    private ByteArrayOutputStream waiting = new ByteArrayOutputStream();
    private boolean writing;
    private long dropped;
    private long reported;

    NonBlockingAppender(Layout<ILoggingEvent> layout, OutputStream output) {
        this.layout = layout;
        // PrintStream ignores write errors, which could not be logged anyway.
        this.output = new PrintStream(output, false, StandardCharsets.UTF_8);
    }

    @Override
    public void start() {
        Thread writer = new Thread(this::writeAll, "log-writer");
        writer.setDaemon(true);
        writer.start();
        super.start();
    }

    @Override
    protected void append(ILoggingEvent event) {
        byte[] message = format(event);
        synchronized (lock) {
            if (waiting.size() > 0 && waiting.size() + message.length > MAX_WAITING_BYTES) {
                dropped++;
            } else {
                waiting.writeBytes(message);
                lock.notifyAll();
            }
        }
    }

    private byte[] format(ILoggingEvent event) {
        return layout.doLayout(event).getBytes(StandardCharsets.UTF_8);
    }

    private void writeAll() {
        try {
            while (true) {
                output.writeBytes(takeWaiting());
                output.flush();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private byte[] takeWaiting() throws InterruptedException {
        synchronized (lock) {
            writing = false;
            lock.notifyAll();
            while (waiting.size() == 0) {
                lock.wait();
            }
            if (dropped > reported) {
                waiting.writeBytes(format(warning(dropped - reported)));
                reported = dropped;
            }
            byte[] messages = waiting.toByteArray();
            waiting = new ByteArrayOutputStream();
            writing = true;
            return messages;
        }
    }

    private ILoggingEvent warning(long messages) {
        String text = "Standard output was not read fast enough. Dropped " + messages
                + " log messages. Check the process that collects the log.";
        return new LoggingEvent("", ((LoggerContext) context).getLogger(getClass()), Level.WARN, text, null, null);
    }

    /** Returns the number of messages that were dropped. */
    long dropped() {
        synchronized (lock) {
            return dropped;
        }
    }

    /** Waits until all messages have been written, or the timeout has expired. */
    void flush(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        synchronized (lock) {
            while ((writing || waiting.size() > 0) && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(lock, deadline - System.nanoTime());
            }
        }
    }
}
