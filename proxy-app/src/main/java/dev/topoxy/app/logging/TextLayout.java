package dev.topoxy.app.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import dev.topoxy.core.log.LogText;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;

/**
 * Formats each event as a line with UTC time, level, class and message. Text from clients cannot forge lines: control
 * characters are escaped, and the lines of a stack trace start with a bar. Does not use Logback's pattern layout,
 * which is slow to initialize.
 */
final class TextLayout extends LayoutBase<ILoggingEvent> {
    /** Formats times like {@code 2026-01-02T03:04:05.678Z}. */
    static final DateTimeFormatter TIMESTAMP =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private static final int LEVEL_WIDTH = 5;
    private static final String LINE_END = System.lineSeparator();

    @Override
    public String doLayout(ILoggingEvent event) {
        StringBuilder line = new StringBuilder(128).append(TIMESTAMP.format(event.getInstant()));
        String level = event.getLevel().toString();
        line.append(' ').append(level).append(" ".repeat(LEVEL_WIDTH + 1 - level.length()));
        String logger = event.getLoggerName();
        line.append(logger, logger.lastIndexOf('.') + 1, logger.length()).append(' ');
        line.append(LogText.escape(String.valueOf(event.getFormattedMessage()))).append(LINE_END);
        IThrowableProxy thrown = event.getThrowableProxy();
        if (thrown != null) {
            ThrowableProxyUtil.asString(thrown)
                    .lines()
                    .forEach(trace -> line.append("  | ")
                            .append(LogText.escape(trace.replace("\t", "  ")))
                            .append(LINE_END));
        }
        return line.toString();
    }
}
