package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.testkit.LastingRecords;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Each application has the same incident in the first hour of each day, and the proxy crashes on some days. By default,
 * there is one application for each incident, and a day has only that hour.
 *
 * <p>{@code -Dtopoxy.week=true} runs 50 for a whole week. In the other 23 hours, clients fetch every 15 seconds, and
 * the proxy diagnoses every two minutes instead of every five seconds. No time is skipped, and each verdict is checked.
 * {@code -Dtopoxy.week.applications=6} takes a sample of them, which still has each incident.
 */
@Tag("long")
class SimulatedWeekTest {

    private static final Logger log = LoggerFactory.getLogger(SimulatedWeekTest.class);

    private static final boolean IS_WHOLE = Boolean.getBoolean("topoxy.week");
    private static final int APPLICATIONS =
            Integer.getInteger("topoxy.week.applications", IS_WHOLE ? 50 : Incident.values().length);
    private static final int HOUR = 3_600;
    private static final int DAY = IS_WHOLE ? 24 * HOUR : HOUR;
    private static final int DAYS = 7;

    // Seconds of an application's day.
    private static final int BEGIN = 600;
    private static final int END = 1_200;
    private static final int RECOVERED = 1_380;

    private enum Incident {
        STOP,
        CRASH,
        HANG,
        HANG_WHILE_FETCHING,
        SLOWNESS,
        HUNG_TRANSACTION
    }

    private final Simulation world = new Simulation();

    private final class Service {
        private final String name;
        private final Incident incident;
        private final int shift;
        private final TopicPartition input;

        /** For each day, the seconds from the incident to its alarm. */
        private final Map<Integer, Integer> alarms = new TreeMap<>();

        private SimulatedConsumer consumer;

        Service(int number) {
            name = "service-" + number;
            incident = List.of(Incident.values()).get(number % Incident.values().length);
            shift = number * (HOUR - RECOVERED) / APPLICATIONS / 60 * 60;
            input = new TopicPartition(name + "-input", 0);
            world.readers.put(input.topic(), name);
            consumer = world.start(List.of(input));
        }

        void step(int second) {
            int time = second % DAY - shift;
            check(second / DAY, time);
            world.log(input).append(world.step);
            world.log(input).deleteBefore(world.committed.getOrDefault(input, 0L) - 1_000);
            if (time == BEGIN) {
                begin();
            } else if (time == END) {
                end();
            }
        }

        private void begin() {
            switch (incident) {
                case STOP -> consumer.stop();
                case CRASH -> consumer.crash();
                case HANG, HANG_WHILE_FETCHING -> {
                    consumer.blocked = true;
                    consumer.fetchesInBackground = incident == Incident.HANG_WHILE_FETCHING;
                }
                case SLOWNESS -> consumer.speed = 1;
                case HUNG_TRANSACTION -> world.log(input).beginTransaction();
            }
        }

        private void end() {
            switch (incident) {
                case STOP, CRASH -> consumer = world.start(List.of(input));
                case HANG, HANG_WHILE_FETCHING -> consumer.blocked = false;
                case SLOWNESS -> consumer.speed = 10_000;
                case HUNG_TRANSACTION -> world.log(input).abortTransaction();
            }
        }

        private void check(int day, int time) {
            boolean hasAlarm =
                    !world.proxy.applications.verdictOn(name).problems().isEmpty();
            boolean needsAlarm = time <= END && alarms.containsKey(day);
            if (hasAlarm ? time <= BEGIN || time > RECOVERED : needsAlarm) {
                throw new AssertionError("%s with %s at %s, second %d of its day, has %s"
                        .formatted(
                                name,
                                incident,
                                world.now(),
                                time,
                                world.proxy.applications.verdictOn(name).problems()));
            } else if (hasAlarm) {
                alarms.putIfAbsent(day, time - BEGIN);
            }
        }
    }

    /** The fifth day is like the first, so that only what the proxy has learned can make a difference. */
    private static boolean hasCrashes(int day) {
        return day % 4 == 0;
    }

    @Test
    void the_fifth_occurrence_of_an_incident_is_reported_as_fast_as_the_first() {
        world.checkpoints = Optional.of(LastingRecords.likeFiles(world::now));
        world.restartProxy();
        List<Service> services =
                IntStream.range(0, APPLICATIONS).mapToObj(Service::new).toList();
        world.input = second -> {
            services.forEach(each -> each.step(second));
            if (hasCrashes(second / DAY) && (second % DAY == HOUR / 4 || second % DAY == HOUR / 2)) {
                world.restartProxy();
            }
        };

        for (int day = 1; day <= DAYS; day++) {
            world.step = 5;
            world.diagnosisInterval = 5;
            world.run(HOUR);
            world.step = 15;
            world.diagnosisInterval = 120;
            world.run(DAY - HOUR);
            log.info(
                    "Day {} is over. Seconds until each alarm: {}",
                    day,
                    services.stream().map(each -> each.alarms.values()).toList());
        }

        assertThat(services).allSatisfy(service -> {
            assertThat(service.alarms).as("%s", service.incident).hasSize(DAYS);
            // A crash during an incident moves its alarm, so other days are compared with the first incident of its
            // kind.
            Service first = services.stream()
                    .filter(each -> each.incident == service.incident)
                    .findFirst()
                    .orElseThrow();
            service.alarms.forEach((day, seconds) -> {
                int onFirstDay = (hasCrashes(day) ? service : first).alarms.getOrDefault(0, 0);
                assertThat(seconds)
                        .as("%s on day %d", service.name, day + 1)
                        .isLessThanOrEqualTo(Math.min(180, onFirstDay + 10));
            });
        });
    }
}
