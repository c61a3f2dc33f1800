package dev.topoxy.app.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import dev.topoxy.core.log.LogText;

/**
 * Formats each event as a line with UTC time, level, class and message. Text from clients cannot forge lines: control
 * characters are escaped, and the lines of a stack trace start with a bar. Does not use Logback's pattern layout,
 * because initializing that takes a tenth of the startup time.
 */
final class TextLayout extends LayoutBase<ILoggingEvent> {
    private static final int LEVEL_WIDTH = 5;
    private static final String LINE_END = System.lineSeparator();

    @Override
    public String doLayout(ILoggingEvent event) {
        StringBuilder line = new StringBuilder(128).append(UtcTimestamp.format(event.getTimeStamp()));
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
