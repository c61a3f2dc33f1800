package dev.topoxy.filters.description.push;

import dev.topoxy.filters.group.RunningVersions;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Finds the members at this proxy whose version is not in the group's history. With {@code allow-safe}, a new version
 * is compared with each version that runs, so it would wait until those members have stopped.
 *
 * <p>Example: X joins, and Y joins before X has sent its description. Only Y is still asked as the newest instance. The
 * same gap remains if X's proxy restarts at that moment.
 *
 * <p>A version that this proxy has seen in the store is not looked up again. So two versions do not take turns to
 * displace each other from a full history. Members are identified by the hash codes of their ids. Not thread-safe.
 */
final class HistoryGaps {

    private enum State {
        UNKNOWN,
        LOOKING_UP,
        MISSING,
        STORED
    }

    /** The digest of each member at this proxy whose version the broker has reported. */
    private final Map<Integer, String> versions = new HashMap<>(2);

    private final Map<String, State> states = new HashMap<>(2);

    void onDescribed(RunningVersions running, IntPredicate usesThisProxy) {
        versions.clear();
        running.byMember().forEach((memberId, version) -> {
            if (version.isPresent() && usesThisProxy.test(memberId.hashCode())) {
                versions.put(memberId.hashCode(), version.get());
            }
        });
        states.keySet().retainAll(versions.values());
        versions.values().forEach(digest -> states.putIfAbsent(digest, State.UNKNOWN));
    }

    /** Records that a version is the group's current description. */
    void onStored(String digest) {
        states.replace(digest, State.STORED);
    }

    /** Records that the group has no description, so that its history may be lost too. */
    void onNothingStored() {
        change(State.STORED, State.UNKNOWN);
    }

    /** Returns whether the caller must read the history, and call {@link #onLookedUp} or {@link #onLookUpFailed}. */
    boolean tryLookUp() {
        boolean isDue = states.containsValue(State.UNKNOWN) && !states.containsValue(State.LOOKING_UP);
        if (isDue) {
            change(State.UNKNOWN, State.LOOKING_UP);
        }
        return isDue;
    }

    void onLookedUp(Set<String> digests) {
        digests.forEach(this::onStored);
        change(State.LOOKING_UP, State.MISSING);
    }

    void onLookUpFailed() {
        change(State.LOOKING_UP, State.UNKNOWN);
    }

    boolean lacksVersionOf(int member) {
        String digest = versions.get(member);
        return digest != null && states.get(digest) == State.MISSING;
    }

    private void change(State from, State to) {
        states.replaceAll((digest, state) -> state == from ? to : state);
    }
}
