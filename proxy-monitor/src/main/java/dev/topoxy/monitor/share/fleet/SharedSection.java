package dev.topoxy.monitor.share.fleet;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Gives a feature of the monitor access to the snapshots of a group that the same feature has taken at other proxies.
 * Proxies regularly send each other a summary of each group, and each feature has its own section in that summary. The
 * feature gets this object when it registers with {@link Fleet#share}. Times in the snapshots are converted to this
 * proxy's clock. Thread-safe; no method blocks.
 *
 * @param <T> what one proxy knows about one group
 */
public final class SharedSection<T extends Record> {

    /**
     * Provides this proxy's own snapshots. Any thread may call the functions, which must not block.
     *
     * @param groupIds returns the groups for which this feature needs a summary to be sent
     * @param hasClients returns whether this feature knows that the clients of a group use this proxy
     * @param snapshot returns the snapshot of a group, which must not include data from other proxies
     */
    public record Source<T>(
            Supplier<? extends Collection<String>> groupIds,
            Predicate<String> hasClients,
            Function<String, Optional<T>> snapshot) {

        /**
         * Creates a source that lists no groups. Its snapshot is only sent for a group that gets a summary anyway, for
         * example because the group has members at this proxy.
         */
        public Source(Function<String, Optional<T>> snapshot) {
            this(List::of, groupId -> false, snapshot);
        }
    }

    /**
     * The last snapshot of one other proxy.
     *
     * @param old whether the proxy has stopped sending summaries of the group, for example because it has crashed
     */
    public record Snapshot<T>(T value, boolean old) {}

    private final String name;
    private final Class<T> type;
    private final Fleet fleet;

    SharedSection(String name, Class<T> type, Fleet fleet) {
        this.name = name;
        this.type = type;
        this.fleet = fleet;
    }

    String name() {
        return name;
    }

    /** Returns the last snapshot of each other proxy, oldest first. A snapshot is kept for an hour after it arrived. */
    public List<Snapshot<T>> snapshots(String groupId) {
        return fleet.snapshots(groupId, name, type);
    }

    /** Returns the values of all {@link #snapshots}, including old ones. */
    public List<T> all(String groupId) {
        return values(groupId, any -> true);
    }

    /** Returns the values of the {@link #snapshots} that are not old. */
    public List<T> current(String groupId) {
        return values(groupId, snapshot -> !snapshot.old());
    }

    /** Returns whether there are any {@link #snapshots}, without decoding them. */
    public boolean isSent(String groupId) {
        return fleet.hasSection(groupId, name);
    }

    /** Returns the groups that have {@link #snapshots}. */
    public List<String> groupIds() {
        return fleet.groupIdsElsewhere().stream().filter(this::isSent).toList();
    }

    private List<T> values(String groupId, Predicate<Snapshot<T>> which) {
        List<Snapshot<T>> all = snapshots(groupId);
        return all.isEmpty()
                ? List.of()
                : all.stream().filter(which).map(Snapshot::value).toList();
    }

    /** Returns the values from other proxies, followed by the value from this proxy. */
    public static <T> List<T> both(Optional<T> here, List<T> elsewhere) {
        List<T> all = new ArrayList<>(elsewhere);
        here.ifPresent(all::add);
        return all;
    }
}
