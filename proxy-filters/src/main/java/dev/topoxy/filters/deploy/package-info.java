/**
 * Deployments of changed topologies under the same application id. The proxy holds back the members of each new instance
 * until its version has been compared with the running one. If the broker rejects an allowed version because its topics
 * differ, its members wait without tasks until those of the running version have left. {@code DeploymentFilter} decides
 * who waits, and {@code Admission} takes each waiting member to its next step.
 *
 * <ol>
 *   <li>{@code DeploymentFilter} holds back the join of a new {@code Instance}, or one that the broker has rejected
 *       because of its topology.
 *   <li>It responds that the client is a member without tasks. The group's {@code WaitingRoom} keeps the join request,
 *       because the client does not send it again.
 *   <li>{@code Admission} asks the instance, a {@code WaitingInstance}, for its description. {@code ChangeReviewer} collects
 *       what is known about both versions, and {@code VersionComparison} decides.
 *   <li>If the broker rejects the join of an allowed version, {@code HandoverSteps} copies the committed offsets, waits
 *       until the group has no members, and resets it.
 *   <li>An instance that could not be compared with others of the same topics only stays if it is alone in the group.
 *       {@code SoleJoin} checks that.
 *   <li>The response to the accepted join goes to the client after any expired offsets have been restored.
 * </ol>
 *
 * <p>The review asks only the group's coordinator. So it can tell whether an existing topic is empty only if that
 * broker has a replica, and only for a limited number of partitions.
 *
 * <p>None of this is stored. After a restart of the proxy, the broker rejects the heartbeats of waiting members, and
 * they join again.
 */
@NullMarked
package dev.topoxy.filters.deploy;

import org.jspecify.annotations.NullMarked;
