package dev.topoxy.filters.telemetry;

/** The members of groups, as far as heartbeats show. Called on event loops. */
@FunctionalInterface
public interface KnownMembers {

    /** Returns false if all members of the group are known, and this one is not among them. */
    boolean mayHaveMember(String groupId, String memberId);
}
