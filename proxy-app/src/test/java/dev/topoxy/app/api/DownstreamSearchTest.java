package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.topic.Downstream;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.streams.StreamsBuilder;
import org.junit.jupiter.api.Test;

/** Tests that the search behind a topic's readers only unpacks the snapshots of the applications that it may reach. */
class DownstreamSearchTest extends AbstractApiTest {

    @Test
    void applications_that_no_output_reaches_stay_packed() throws Exception {
        pushStateless("first", "raw", "cleaned");
        pushStateless("second", "cleaned", "orders");
        push("shop", Uuid.randomUuid(), Described.small("orders", "p", "counts", "raw"));
        push("other", Uuid.randomUuid(), Described.small("clicks", "p", "counts", "views"));
        RecordingSources sources = new RecordingSources(model.applications(), Map.of(), new ArrayList<>());

        Downstream downstream = new Downstream(new TopicDirectory(sources), Set.of("first"));

        assertThat(downstream.withState()).isEqualTo(Map.of("shop", "orders"));
        assertThat(downstream.feedsState("first")).isTrue();
        assertThat(sources.unpacked).containsExactly("first", "second", "shop");
    }

    @Test
    void a_topic_that_only_the_traffic_shows_is_looked_up_in_the_snapshot() throws Exception {
        pushStateless("first", "raw", "cleaned");
        push("other", Uuid.randomUuid(), Described.small("clicks", "p", "counts", "views"));
        RecordingSources sources =
                new RecordingSources(model.applications(), Map.of("other", Set.of("cleaned")), new ArrayList<>());

        Downstream downstream = new Downstream(new TopicDirectory(sources), Set.of("first"));

        assertThat(sources.unpacked).containsExactly("first", "other");
        assertThat(downstream.withState()).as("the snapshot shows no read").isEmpty();
    }

    private void pushStateless(String name, String input, String output) throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input).to(output);
        push(name, Uuid.randomUuid(), Described.pushed(builder.build().describe()));
    }

    private record RecordingSources(TopicDirectory.Sources real, Map<String, Set<String>> seen, List<String> unpacked)
            implements TopicDirectory.Sources {

        @Override
        public GroupCatalog groups() {
            return real.groups();
        }

        @Override
        public List<String> names() {
            return real.names();
        }

        @Override
        public Optional<Application> lastSnapshot(String name) {
            unpacked.add(name);
            return real.lastSnapshot(name);
        }

        @Override
        public Set<String> seenTopics(String name) {
            return seen.getOrDefault(name, Set.of());
        }

        @Override
        public Optional<RequestedTopics> requestedTopics(String name, Instant since) {
            return real.requestedTopics(name, since);
        }
    }
}
