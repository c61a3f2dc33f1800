package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.diff.ChangeRule;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import java.util.List;
import java.util.Optional;

/**
 * Finds deployments that are waiting or were rejected. A deployment is a new version of an application with a changed
 * topology or group protocol.
 */
final class DeploymentDiagnosis {

    private DeploymentDiagnosis() {}

    static List<Problem> of(Application application) {
        return application.deployment().stream()
                .map(deployment -> {
                    Problem problem = deployment.state() == Deployment.State.WAITING
                            ? waiting(application, deployment)
                            : refused(deployment);
                    return dropsAllInputs(application, deployment)
                            ? problem.adding("The two have no input in common. " + Advice.SHARED_ID)
                            : problem;
                })
                .toList();
    }

    private static boolean dropsAllInputs(Application application, Deployment deployment) {
        List<String> dropped = deployment.consequences().stream()
                .filter(each -> each.rule().equals(Optional.of(ChangeRule.INPUT_REMOVED)))
                .flatMap(each -> each.topics().stream())
                .toList();
        List<String> inputs = application.offsets().partitions().stream()
                .map(PartitionOffsets::topic)
                .filter(topic -> !application.isInternal(topic))
                .toList();
        return !inputs.isEmpty() && dropped.containsAll(inputs);
    }

    private static Problem refused(Deployment deployment) {
        return Problem.of(
                Kind.DEPLOYMENT_REFUSED,
                deployment.state().name(),
                deployment.state() == Deployment.State.REFUSED
                        ? "The new version was rejected"
                        : "The new version has waited too long",
                deployment
                        .rejection()
                        .map(rejection -> rejection.cause() + ". " + rejection.fix())
                        .or(deployment::reason)
                        .orElse(""),
                deployment.since());
    }

    private static Problem waiting(Application application, Deployment deployment) {
        List<Optional<String>> known = deployment.oldMembers().stream()
                .map(application.instances()::ofMember)
                .toList();
        List<String> running = known.stream().allMatch(Optional::isPresent)
                ? known.stream().flatMap(Optional::stream).distinct().sorted().toList()
                : deployment.oldInstances();
        return Problem.of(
                Kind.DEPLOYMENT_WAITING,
                "",
                deployment.switchesProtocol()
                        ? "The switch to the streams protocol is waiting"
                        : "A new version is waiting",
                running.isEmpty()
                        ? "It starts when all instances of the running version have left."
                        : "It starts when " + HumanReadable.names(running) + (running.size() == 1 ? " has" : " have")
                                + " left.",
                deployment.since());
    }
}
