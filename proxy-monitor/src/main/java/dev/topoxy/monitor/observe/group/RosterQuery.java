package dev.topoxy.monitor.observe.group;

import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.support.FeatureLoggers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.slf4j.Logger;

/**
 * Asks the broker to describe a group, using the connection of one of the group's members. The response provides the
 * roster, which is the list of all members, including the members that use other proxies. The query is sent after the
 * group has changed, or if the assignment of a member at this proxy is unknown.
 */
public final class RosterQuery {
    private static final Logger log = FeatureLoggers.of(RosterQuery.class);

    /** The shortest time between two describe requests on one connection. */
    private static final Duration PAUSE = Duration.ofSeconds(10);

    private final GroupRegistry groups;
    private long notBefore;

    public RosterQuery(GroupRegistry groups) {
        this.groups = groups;
        this.notBefore = groups.nanoTime();
    }

    /** Keeps this connection from asking for some time. */
    public void postpone(Duration time) {
        notBefore = groups.nanoTime() + time.toNanos();
    }

    /**
     * Sends the query if it is due. Call this method after the group coordinator has accepted a heartbeat.
     *
     * @param describe gets the group's epoch, asks the broker, and records its answer
     */
    public void askIfDue(String groupId, IntFunction<CompletableFuture<Void>> describe) {
        if (groups.nanoTime() - notBefore < 0) {
            return;
        }
        groups.startDescribing(groupId).ifPresent(epoch -> {
            postpone(PAUSE);
            var unused = describe.apply(epoch).exceptionally(failure -> {
                log.debug("Cannot describe group {}", LogText.quoted(groupId), failure);
                return null;
            });
        });
    }
}
