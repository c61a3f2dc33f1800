package dev.topoxy.it.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.testkit.topics.Shape;
import dev.topoxy.testkit.topics.Shape.Logic;
import dev.topoxy.testkit.topics.Shape.Route;
import dev.topoxy.testkit.topics.Shape.Source;
import dev.topoxy.testkit.topics.TopicChangePlatform;
import dev.topoxy.testkit.topics.TwinTrial;
import dev.topoxy.testkit.topics.TwinTrial.Change;
import dev.topoxy.testkit.topics.TwinTrial.Outcome;
import dev.topoxy.testkit.topics.TwinTrial.Twist;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plays a few changes that need no wait for new metadata. {@code scripts/run twins} plays hundreds of generated ones. */
class TwinsIT {

    @Test
    void only_the_changes_that_leave_the_results_of_the_twin_get_exit_code_0(@TempDir Path directory) throws Exception {
        Shape latestValues = Shape.of(Source.STREAM, Route.FIXED_REPARTITION, Logic.PREDECESSOR);
        List<Change> changes = List.of(
                Change.SWITCH,
                new Change("streams", "a", 2, Twist.NONE),
                new Change("streams", "a", 2, Twist.STARTS_AT_LATEST));

        try (TopicChangePlatform platform = new TopicChangePlatform(directory)) {
            List<Outcome> outcomes = new TwinTrial(
                            platform, platform.start(Mode.GATEWAY, "memory"), "twins", latestValues, changes)
                    .play();

            assertThat(outcomes)
                    .extracting(each -> each.answer().exitCode())
                    .as("%s", outcomes)
                    .containsExactly(0, 0, 1);
            assertThat(outcomes.subList(0, 2)).allMatch(Outcome::isHarmless);
        }
    }
}
