package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.observe.query.QueryBudget;
import dev.topoxy.monitor.observe.query.RecordTimestampSearch;
import dev.topoxy.monitor.observe.query.RecordTimestampSearch.Place;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class RecordTimestampSearchTest {

    private static final TopicPartition PARTITION = new TopicPartition(Simulation.TOPIC, 0);

    private final Simulation brokers = new Simulation();

    private Optional<Instant> search(long offset) {
        Place place = new Place(PARTITION, offset);
        return Optional.ofNullable(
                RecordTimestampSearch.find(brokers, List.of(place), QueryBudget.Priority.PROXIED, brokers.now())
                        .get(place));
    }

    @Test
    void finds_any_record_of_any_history_in_few_steps_and_is_never_early() {
        SplittableRandom random = new SplittableRandom(1);
        List<Instant> times = new ArrayList<>();
        for (int batch = 0; batch < 200; batch++) {
            int records = random.nextInt(1, 4);
            brokers.log(0).append(records);
            times.addAll(Collections.nCopies(records, brokers.now()));
            brokers.clockError = brokers.clockError.plusSeconds(1L << random.nextInt(15));
        }
        brokers.clockError = brokers.clockError.plusMinutes(1);

        for (int offset = 0; offset < times.size(); offset++) {
            brokers.queries = 0;
            Instant truth = times.get(offset);
            Duration tolerance = Duration.between(truth, brokers.now()).dividedBy(100);
            assertThat(search(offset).orElseThrow()).as("offset %d", offset).isBetween(truth, truth.plus(tolerance));
            assertThat(brokers.queries).isLessThan(20);
        }
    }

    @Test
    void a_deleted_record_has_the_time_of_the_first_one_that_is_left() {
        brokers.log(0).append(10);
        brokers.log(0).deleteAll();
        assertThat(search(5)).isEmpty();

        Instant first = brokers.now();
        brokers.log(0).append(10);
        brokers.pause(600);
        assertThat(search(5)).contains(first);
    }

    @Test
    void timestamps_in_the_future_and_silent_brokers_give_no_result() {
        brokers.clockError = Duration.ofHours(1);
        brokers.log(0).append(10);
        brokers.clockError = Duration.ZERO;
        assertThat(search(0)).isEmpty();
        assertThat(search(5)).isEmpty();

        brokers.clockError = Duration.ofHours(2);
        brokers.whyUnavailable = Optional.of("No connection.");
        assertThat(search(0)).isEmpty();
    }
}
