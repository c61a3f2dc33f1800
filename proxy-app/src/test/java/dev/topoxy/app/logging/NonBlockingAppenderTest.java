package dev.topoxy.app.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class NonBlockingAppenderTest {

    private static final Pattern WARNING = Pattern.compile("WARN .* Dropped (\\d+) log messages");

    private final LoggerContext context = new LoggerContext();
    private final Logger log = context.getLogger("test");
    private Pipe pipe;
    private BufferedReader reader;
    private NonBlockingAppender appender;

    @BeforeEach
    void start() throws IOException {
        pipe = Pipe.open();
        reader = new BufferedReader(
                new InputStreamReader(Channels.newInputStream(pipe.source()), StandardCharsets.UTF_8));
        appender = new NonBlockingAppender(new TextLayout(), Channels.newOutputStream(pipe.sink()));
        appender.setContext(context);
        appender.start();
        log.addAppender(appender);
    }

    @AfterEach
    void stop() throws IOException {
        pipe.source().close();
        pipe.sink().close();
    }

    @Test
    void each_message_is_written_in_order_or_counted_while_nobody_reads() throws Exception {
        int messages = 50_000;
        for (int i = 0; i < messages; i++) {
            log.info("message {}", i);
        }
        appender.flush(Duration.ofMillis(10));

        List<Integer> written = new ArrayList<>();
        long dropped = 0;
        while (written.size() + dropped < messages) {
            String line = reader.readLine();
            Matcher warning = WARNING.matcher(line);
            if (warning.find()) {
                dropped += Long.parseLong(warning.group(1));
            } else {
                written.add(Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)));
            }
        }
        assertThat(written).startsWith(0).isSorted();
        assertThat(dropped).isPositive().isEqualTo(appender.dropped());
        log.info("read again");
        assertThat(reader.readLine()).endsWith("read again");
    }

    @Test
    void a_flush_waits_for_the_last_message() throws Exception {
        log.info("stopped");
        appender.flush(Duration.ofSeconds(30));
        pipe.sink().close();

        assertThat(reader.lines()).singleElement().asString().endsWith("stopped");
    }
}
