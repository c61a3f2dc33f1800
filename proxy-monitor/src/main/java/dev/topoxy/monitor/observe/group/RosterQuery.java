package dev.topoxy.monitor.observe.group;

import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.support.FeatureLoggers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.slf4j.Logger;

/**
 * Asks the broker to describe a group, on the connection of one of its members. The answer is the roster: the list of
 * all members, including those that use other proxies. The query is sent after the group has changed, or if something
 * about a member at this proxy is unknown.
 */
public final class RosterQuery {
    private static final Logger log = FeatureLoggers.of(RosterQuery.class);

    /** The shortest time between two descriptions on one connection. */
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
     * Asks if that is due. Call it after the coordinator has accepted a heartbeat.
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
