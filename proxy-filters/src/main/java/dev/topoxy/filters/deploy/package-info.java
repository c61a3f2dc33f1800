/**
 * Deployments of changed topologies under the same application id. The proxy holds back the members of each new instance
 * until its version has been compared with the running one. If the broker rejects an allowed version because its topics
 * differ, its members wait without tasks until those of the running version have left. {@code DeploymentFilter} decides
 * who waits, and {@code Admission} takes each waiting member to its next step.
 */
@NullMarked
package dev.topoxy.filters.deploy;

import org.jspecify.annotations.NullMarked;
