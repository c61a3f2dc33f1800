package dev.topoxy.monitor.judge.impact;

import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.monitor.judge.impact.Requirement.Status;
import java.util.Optional;

/** The steps around a deployment with the streams protocol, whose brokers reject a topology with other topics. */
final class ReviewSteps {

    private ReviewSteps() {}

    static Requirement allow(TopicUser user, Status status) {
        String text = status == Status.DONE
                ? "Its setting `topology.changes` admits the copy."
                : "Add this to the cluster's settings in each of its proxies. The review then admits the copy, and still"
                        + " catches a mistake. If your description store cannot serve `allow-safe`, use `allow`.";
        return Requirement.of(Step.ALLOW_DEPLOYMENT, user, status, text)
                .withCode(StepCommands.review(user.name(), "allow-safe"))
                .orConfirmedAs(Condition.Name.ALLOW_DEPLOYMENT);
    }

    static Requirement restore(TopicUser user, Status status) {
        String text = "If you have changed `topology.changes.groups` for the deployment, undo that in each proxy."
                + (user.review().equals(Optional.of(TopologyChanges.ALLOW))
                        ? " With `allow`, which it has now, none of its deployments is reviewed."
                        : "");
        return Requirement.of(Step.RESTORE_REVIEW, user, status, text).orConfirmedAs(Condition.Name.RESTORE_REVIEW);
    }

    /** Topoxy does not know the earlier setting, so only the strictest one proves that the review is no weaker. */
    static Status isRestored(TopicUser user) {
        return Status.provedBy(user.review().equals(Optional.of(TopologyChanges.REJECT)));
    }
}
