package dev.topoxy.monitor.observe.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Tasks;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MembershipTest {

    private static final Instant START = Instant.parse("2026-12-17T03:00:00Z");

    @Test
    void the_merge_does_not_depend_on_the_order_of_its_parts() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            List<Membership> parts =
                    new ArrayList<>(Stream.generate(() -> part(random)).limit(4).toList());
            Membership first = Membership.of(parts);

            Collections.shuffle(parts, random);

            assertThat(Membership.of(parts)).as("seed %d", seed).isEqualTo(first);
        }
    }

    /** Returns what one proxy has seen. There are few ids and times, so that the parts overlap and tie. */
    private static Membership part(Random random) {
        List<Member> members = random.ints(random.nextInt(3), 0, 4)
                .distinct()
                .mapToObj(id -> Member.builder("m" + id, "shop", "10.0.0." + random.nextInt(2), time(random))
                        .tasks(Optional.of(Tasks.ofIds(List.of("0_" + random.nextInt(3)), List.of())))
                        .build())
                .toList();
        List<Rebalance> rebalances = random.ints(random.nextInt(3), 0, 4)
                .mapToObj(id -> new Rebalance(
                        1,
                        time(random),
                        any(Rebalance.Cause.values(), random),
                        List.of("m" + id),
                        List.of("shop"),
                        List.of()))
                .toList();
        return new Membership(
                members,
                rebalances,
                random.nextBoolean() ? OptionalInt.of(random.nextInt(4)) : OptionalInt.empty(),
                Optional.of(any(Protocol.values(), random)),
                Optional.of(any(GroupKind.values(), random)),
                Optional.of(time(random)));
    }

    private static Instant time(Random random) {
        return START.plusSeconds(8L * random.nextInt(3));
    }

    private static <T> T any(T[] values, Random random) {
        return values[random.nextInt(values.length)];
    }
}
