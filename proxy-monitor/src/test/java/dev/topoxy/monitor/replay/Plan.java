package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.recording.Mark.ProxyRestart;
import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.share.fleet.Mode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * How a recording is played. Times are milliseconds since its start.
 *
 * @param seed decides the plan, and all chance during the replay
 * @param proxies the mode of each proxy; sidecars come first, in the order of their instances
 */
record Plan(
        String recording, long seed, List<Mode> proxies, Rights rights, Store store, List<Disturbance> disturbances) {

    /** The seed of a recording that is played as it was recorded. */
    static final long AS_RECORDED = 0;

    /** A short recording may have no room for another disturbance. */
    private static final int ATTEMPTS = 20;

    /** What the brokers make of the proxies' own queries. */
    enum Rights {
        ALL,
        NO_CREDENTIALS,
        DENIED
    }

    /** The description store. Several proxies need {@code KAFKA}. */
    enum Store {
        MEMORY,
        FILE,
        KAFKA
    }

    /**
     * A time in which a proxy does not run.
     *
     * @param recorded whether it happened during the recording, so that the marks allow for it
     */
    record Disturbance(Type type, int proxy, long at, long until, boolean recorded) {

        enum Type {
            RESTART,
            CRASH,
            PAUSE
        }
    }

    /** Returns one gateway, or sidecars with a viewer if the recording has one that restarts with its instance. */
    static Plan asRecorded(Tape tape) {
        Recording recording = tape.recording();
        boolean sidecars = !recording.marks(ProxyRestart.class).isEmpty();
        return new Plan(
                recording.name(),
                AS_RECORDED,
                sidecars ? withViewer(Mode.SIDECAR, tape.instances().size()) : List.of(Mode.GATEWAY),
                recording.mayQuery() ? Rights.ALL : Rights.NO_CREDENTIALS,
                sidecars ? Store.KAFKA : Store.MEMORY,
                recordedRestarts(tape));
    }

    /** Returns two gateways that get the connections at random, and a viewer. */
    static Plan balanced(Tape tape) {
        return new Plan(tape.recording().name(), 1, withViewer(Mode.GATEWAY, 2), Rights.ALL, Store.KAFKA, List.of());
    }

    /** Returns the plan of a seed. New kinds of chance must be drawn last, or {@link KnownPlans} would change. */
    static Plan random(Tape tape, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Recording recording = tape.recording();
        List<Mode> proxies = switch (random.nextInt(5)) {
            case 0 -> List.of(Mode.GATEWAY);
            case 1, 2 -> withViewer(Mode.GATEWAY, random.nextInt(2, 4));
            default -> withViewer(Mode.SIDECAR, tape.instances().size());
        };
        Rights rights = switch (random.nextInt(10)) {
            case 0 -> Rights.NO_CREDENTIALS;
            case 1 -> Rights.DENIED;
            default -> recording.mayQuery() ? Rights.ALL : Rights.NO_CREDENTIALS;
        };
        List<Disturbance> disturbances =
                new ArrayList<>(proxies.contains(Mode.SIDECAR) ? recordedRestarts(tape) : List.of());
        // A plan that differs from the recording in nothing would test nothing new.
        boolean isDisturbed = random.nextInt(3) > 0 || (proxies.size() == 1 && rights == asRecorded(tape).rights);
        if (isDisturbed) {
            addDisturbance(disturbances, random, proxies.size(), recording.length());
        }
        Store store = proxies.size() > 1 ? Store.KAFKA : random.nextBoolean() ? Store.FILE : Store.MEMORY;
        // Later rounds have up to three disturbances.
        long more = isDisturbed ? Math.min(random.nextInt(3), seed / Seed.PER_ROUND) : 0;
        for (; more > 0; more--) {
            addDisturbance(disturbances, random, proxies.size(), recording.length());
        }
        return new Plan(recording.name(), seed, proxies, rights, store, List.copyOf(disturbances));
    }

    private static void addDisturbance(List<Disturbance> others, SplittableRandom random, int proxies, long length) {
        Stream.generate(() -> randomDisturbance(random, proxies, length))
                .limit(ATTEMPTS)
                .filter(each -> !overlaps(each, others))
                .findFirst()
                .ifPresent(others::add);
    }

    private static Disturbance randomDisturbance(SplittableRandom random, int proxies, long length) {
        Disturbance.Type type = Disturbance.Type.values()[random.nextInt(Disturbance.Type.values().length)];
        long at = random.nextLong(length / 20, length * 4 / 5);
        long lasts = type == Disturbance.Type.PAUSE ? random.nextLong(5_000, 60_000) : random.nextLong(2_000, 8_000);
        return new Disturbance(type, random.nextInt(proxies), at, at + lasts, false);
    }

    private static boolean overlaps(Disturbance one, List<Disturbance> others) {
        return others.stream()
                .anyMatch(other -> other.proxy == one.proxy && other.at <= one.until && one.at <= other.until);
    }

    private static List<Mode> withViewer(Mode mode, int count) {
        return Stream.concat(Collections.nCopies(count, mode).stream(), Stream.of(Mode.VIEWER))
                .toList();
    }

    private static List<Disturbance> recordedRestarts(Tape tape) {
        return tape.recording().marks(ProxyRestart.class).stream()
                .flatMap(restart -> restart.instances().stream()
                        .filter(tape.instances()::contains)
                        .map(instance -> new Disturbance(
                                Disturbance.Type.RESTART,
                                tape.instances().indexOf(instance),
                                restart.at(),
                                restart.until(),
                                true)))
                .toList();
    }

    boolean isFleet() {
        return proxies.size() > 1;
    }

    String nameOf(int proxy) {
        Mode mode = proxies.get(proxy);
        return word(mode) + (mode == Mode.VIEWER ? "" : "-" + proxy);
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    static String seconds(long millis) {
        return millis / 1000 + " s";
    }

    @Override
    public String toString() {
        StringJoiner layout = new StringJoiner(", ", " (", ")");
        int relays = isFleet() ? proxies.size() - 1 : 1;
        layout.add(relays + " " + word(proxies.get(0)) + (relays > 1 ? "s" : "") + (isFleet() ? " and a viewer" : ""));
        if (store == Store.FILE) {
            layout.add("file store");
        }
        if (rights != Rights.ALL) {
            layout.add("queries: " + word(rights));
        }
        disturbances.stream()
                .filter(each -> !each.recorded)
                .forEach(each -> layout.add(word(each.type) + " of " + nameOf(each.proxy) + " from " + each.at / 1000
                        + " to " + seconds(each.until)));
        return recording + (seed == AS_RECORDED ? "" : ":" + seed) + layout;
    }
}
