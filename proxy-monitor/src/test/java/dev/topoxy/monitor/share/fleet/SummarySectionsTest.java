package dev.topoxy.monitor.share.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.share.fleet.SummarySections.Section;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SummarySectionsTest {

    private static final Instant NOW = Instant.parse("2026-12-17T03:00:00Z");

    private record Lag(long records) {}

    private final SummarySections sections = new SummarySections();

    private Map<String, Record> transfer(Map<String, Record> sent) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (MessageOutput out = new MessageOutput(bytes)) {
            SummarySections.write(sent, NOW, out);
        }
        return sections.read(new MessageInput(new ByteArrayInputStream(bytes.toByteArray()), 10_000), NOW);
    }

    @Test
    void a_replaced_section_only_counts_in_a_summary_without_its_successor() throws IOException {
        var nothing = new SharedSection.Source<Lag>(groupId -> Optional.empty());
        sections.register("new", new Section(Lag.class, nothing, Optional.empty()));
        sections.register("old", new Section(Lag.class, nothing, Optional.of("new")));

        assertThat(transfer(Map.of("old", new Lag(1), "unknown", new Lag(3)))).isEqualTo(Map.of("old", new Lag(1)));
        assertThat(transfer(Map.of("old", new Lag(1), "new", new Lag(2)))).isEqualTo(Map.of("new", new Lag(2)));
    }
}
