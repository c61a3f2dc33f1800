package dev.topoxy.tools.twins;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import dev.topoxy.testkit.topics.Change;
import dev.topoxy.testkit.topics.Ending;
import dev.topoxy.testkit.topics.Trait;
import dev.topoxy.testkit.topics.TwinTrial.Outcome;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The counts of a run. It passes if no change with exit code 0 has done harm, nine of ten harmless changes have got that exit
 * code, no plan has broken down, and all trials could be played.
 */
record Summary(List<Outcome> outcomes, int unplayed) {

    private static final Predicate<Outcome> SWITCH = each -> each.change().equals(Change.SWITCH);
    private static final Predicate<Outcome> GROWTH = SWITCH.negate();
    private static final Predicate<Outcome> EXIT_0 = each -> each.ending().hadExitCode0();
    private static final Predicate<Outcome> HARMLESS = Outcome::isHarmless;

    boolean passes() {
        return count(EXIT_0.and(HARMLESS.negate())) == 0
                && Stream.of(GROWTH, any -> true).allMatch(this::admitsMostHarmless)
                && broken() == 0
                && unplayed == 0;
    }

    private boolean admitsMostHarmless(Predicate<Outcome> kind) {
        return 10 * count(kind.and(HARMLESS).and(EXIT_0)) >= 9 * count(kind.and(HARMLESS));
    }

    String text() {
        return counts("changes of partitions", GROWTH)
                + counts("of them with RocksDB", GROWTH.and(each -> each.shape().has(Trait.ROCKSDB)))
                + counts("switches of the protocol", SWITCH)
                + "Steps before exit code 0 and after it: %s%n".formatted(steps())
                + "Refusals of harmful changes: %s%n".formatted(refusals(HARMLESS.negate()))
                + "Refusals of harmless changes: %s%n".formatted(refusals(HARMLESS))
                + "%d plans broke down. %d trials could not be played.%n".formatted(broken(), unplayed);
    }

    private String counts(String what, Predicate<Outcome> kind) {
        Predicate<Outcome> admitted = kind.and(EXIT_0);
        return ("%d %s. %d reached exit code 0, of which %d differ from their twin, %d died, and %d restored more state."
                        + " %d of %d harmless ones reached it.%n")
                .formatted(
                        count(kind),
                        what,
                        count(admitted),
                        count(admitted.and(each -> !each.differences().isEmpty())),
                        count(admitted.and(each -> !each.failure().isEmpty())),
                        count(admitted.and(each -> each.restored() > 0)),
                        count(admitted.and(HARMLESS)),
                        count(kind.and(HARMLESS)));
    }

    private Map<String, Long> steps() {
        return tally(outcomes.stream()
                .filter(EXIT_0)
                .flatMap(each -> each.ending().steps().stream().distinct()));
    }

    private Map<String, Long> refusals(Predicate<Outcome> kind) {
        return tally(outcomes.stream()
                .filter(kind.and(EXIT_0.negate()))
                .map(each -> each.ending().where()));
    }

    private static Map<String, Long> tally(Stream<String> names) {
        return names.collect(groupingBy(name -> name, TreeMap::new, counting()));
    }

    private long broken() {
        return count(each -> each.ending().kind() == Ending.Kind.BROKEN);
    }

    private long count(Predicate<Outcome> kind) {
        return outcomes.stream().filter(kind).count();
    }
}
