package dev.topoxy.it.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.topics.Change;
import dev.topoxy.testkit.topics.Change.Twist;
import dev.topoxy.testkit.topics.Ending.Kind;
import dev.topoxy.testkit.topics.Shape;
import dev.topoxy.testkit.topics.Shape.Logic;
import dev.topoxy.testkit.topics.Shape.Route;
import dev.topoxy.testkit.topics.Shape.Source;
import dev.topoxy.testkit.topics.TopicChangePlatform;
import dev.topoxy.testkit.topics.Trait;
import dev.topoxy.testkit.topics.TwinTrial;
import dev.topoxy.testkit.topics.TwinTrial.Outcome;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plays a few changes of one application. {@code scripts/run twins} plays hundreds of generated ones. */
class TwinsIT {

    @Test
    void only_the_changes_that_leave_the_results_of_the_twin_get_exit_code_0(@TempDir Path directory) throws Exception {
        Shape latestValues =
                Shape.of(Source.STREAM, Route.DIRECT, Logic.PREDECESSOR).with(Trait.ROCKSDB, Trait.RESERIALIZED_KEYS);
        List<Change> changes = List.of(
                Change.SWITCH, Change.growth("streams", Twist.NONE), Change.growth("streams", Twist.LATEST_IN_CODE));

        try (TopicChangePlatform platform = new TopicChangePlatform(directory)) {
            List<Outcome> outcomes =
                    new TwinTrial(platform, platform.startReviewingGateway(), "twins", latestValues).play(changes);

            assertThat(outcomes)
                    .extracting(each -> each.ending().kind())
                    .as("%s", outcomes)
                    .containsExactly(Kind.COMPLETE, Kind.COMPLETE, Kind.REFUSED);
            assertThat(outcomes.subList(0, 2)).allMatch(Outcome::isHarmless);
            assertThat(outcomes.get(1).ending().steps()).contains("check_records", "create_topic", "deploy");
            assertThat(outcomes.get(2).ending().where()).isEqualTo("reset_policy");
        }
    }
}
