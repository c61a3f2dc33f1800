package dev.topoxy.filters.deploy;

import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.topology.diff.Consequence;
import dev.topoxy.filters.topology.diff.Rejection;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The status of a new version of an application that is waiting to replace the running version, or has failed to
 * replace it. The new version has a changed topology or group protocol, or cannot be compared with the running one. Ids
 * and messages may contain names from clients. Messages are escaped, but ids are not.
 *
 * @param groupId the group, which is also the application id
 * @param switchesProtocol whether the running version uses the classic protocol
 * @param since the time at which the first member of the new version joined
 * @param deadline the time until which the new version waits. The time limit only starts with a review, so until then
 *     this is the earliest possible time.
 * @param waitsFor what the new version waits for; empty if it has failed
 * @param oldMembers ids of members of the running version, at most {@link #MAX_OLD_MEMBERS}; empty if there are none
 *     left or if the clients may not describe the group
 * @param oldInstances names of the instances of the old members, sorted. These instances may use other proxies, or no
 *     proxy.
 * @param newMembers waiting members of the new version; usually empty if it has failed
 * @param allowed whether the change may be deployed; empty until both versions have been compared
 * @param reason why the deployment failed; empty while it waits
 * @param consequences the consequences of the change, the most serious first; empty until both versions have been
 *     compared
 * @param description the topology description of the new version, with the id
 *     {@link org.apache.kafka.common.Uuid#ZERO_UUID}. Empty if it could not be compared with the running version's
 *     description, or is too large to keep.
 */
public record Deployment(
        String groupId,
        State state,
        boolean switchesProtocol,
        Instant since,
        Instant deadline,
        Optional<WaitReason> waitsFor,
        List<String> oldMembers,
        List<String> oldInstances,
        List<NewMember> newMembers,
        Optional<Boolean> allowed,
        Optional<String> reason,
        List<Consequence> consequences,
        Optional<DescriptionVersion> description) {

    /** The limit for {@link #oldMembers()}. */
    public static final int MAX_OLD_MEMBERS = 100;

    /** The state of a deployment. Deployments that have succeeded are not shown. */
    public enum State {
        /** The members of the new version wait, usually for those of the running version to leave. */
        WAITING,
        /**
         * The change is not allowed, or the broker cannot be made to forget the group's old topology. The members of
         * the new version were rejected.
         */
        REFUSED,
        /** The running version did not leave in time. The members of the new version were rejected. */
        EXPIRED
    }

    /**
     * A waiting member. It has no tasks.
     *
     * @param processId the id of its instance, which all stream threads of the instance share
     * @param since the time at which it joined
     */
    public record NewMember(String memberId, String clientId, String processId, String instance, Instant since) {}

    public Deployment {
        oldMembers = List.copyOf(oldMembers);
        oldInstances = List.copyOf(oldInstances);
        newMembers = List.copyOf(newMembers);
        consequences = List.copyOf(consequences);
    }

    /**
     * Returns a short explanation if the new version was rejected because the change itself is not allowed, for example
     * because it would lose state. Returns empty if the version was rejected for another reason, even if it would cause
     * losses that the settings allow.
     */
    public Optional<Rejection> rejection() {
        boolean isForLosses = state == State.REFUSED && !allowed.orElse(true);
        return isForLosses ? Rejection.of(groupId, consequences) : Optional.empty();
    }
}
