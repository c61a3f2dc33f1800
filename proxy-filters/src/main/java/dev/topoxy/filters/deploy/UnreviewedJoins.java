package dev.topoxy.filters.deploy;

import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.group.Instance;
import java.time.Duration;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Counts and logs the instances that join without a review, although their group has {@code topology.changes}. */
final class UnreviewedJoins {

    /** Why an instance was not compared with the running version. */
    enum Cause {
        NO_STORE("the description store or plugin is unavailable"),
        NO_DESCRIPTION("the topology description of its version or of the previous one is unknown");

        private final String text;

        Cause(String text) {
            this.text = text;
        }
    }

    private final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(Admission.class), Duration.ofSeconds(10));
    private final RollingDeployments deployments;

    UnreviewedJoins(RollingDeployments deployments) {
        this.deployments = deployments;
    }

    /** Records the first accepted join of an instance. */
    void add(String groupId, Instance instance, String processId, Cause cause) {
        deployments.joinedUnreviewed();
        log.log(
                deployments.allowed(groupId) == TopologyChanges.ALLOW_SAFE ? Level.WARN : Level.INFO,
                "instance " + instance.id(),
                "Process {} of application {} has joined without a review, because {}. Check that its version can use the application's state.",
                LogText.quoted(processId),
                LogText.quoted(groupId),
                cause.text);
    }
}
