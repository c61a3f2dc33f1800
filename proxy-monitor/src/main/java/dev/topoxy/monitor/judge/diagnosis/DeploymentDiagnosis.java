package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.deploy.WaitReason;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.diff.ChangeRule;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import java.util.List;
import java.util.Optional;

/**
 * Finds deployments that are waiting or were rejected. A deployment is a new version of an application with a changed
 * topology or group protocol.
 *
 * <p>The problem of a refused deployment ends after ten minutes without a retry, or when another changed version is
 * reviewed.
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
                            ? problem.adding(FindingText.of("The two have no input in common.")
                                    .nextStep(Advice.SHARED_ID))
                            : problem;
                })
                .toList();
    }

    private static boolean dropsAllInputs(Application application, Deployment deployment) {
        List<String> dropped = deployment.consequences().stream()
                .filter(each -> each.rule().equals(Optional.of(ChangeRule.INPUT_REMOVED)))
                .flatMap(each -> each.topics().stream())
                .toList();
        List<String> inputs = application.offsets().topics().stream()
                .filter(topic -> !application.isInternal(topic))
                .toList();
        return !inputs.isEmpty() && dropped.containsAll(inputs);
    }

    private static Problem refused(Deployment deployment) {
        boolean isRefused = deployment.state() == Deployment.State.REFUSED;
        String title = isRefused ? "The new version was rejected" : "The new version has waited too long";
        FindingText text = deployment
                .rejection()
                .map(each -> FindingText.of(each.cause() + ".").nextStep(each.fix()))
                .orElseGet(() -> FindingText.of(deployment.reason().orElse("")));
        return Problem.of(Kind.DEPLOYMENT_REFUSED, deployment.state().name(), title, text, deployment.since());
    }

    private static Problem waiting(Application application, Deployment deployment) {
        WaitReason reason = deployment.waitsFor().orElseThrow();
        if (reason != WaitReason.RUNNING_VERSION) {
            String text = "A new instance waits for " + reason.awaited() + ".";
            return Problem.of(Kind.DEPLOYMENT_WAITING, "", "A new version is waiting", text, deployment.since());
        }
        List<Optional<String>> known = deployment.oldMembers().stream()
                .map(application.instances()::ofMember)
                .toList();
        List<String> running = known.stream().allMatch(Optional::isPresent)
                ? known.stream().flatMap(Optional::stream).distinct().sorted().toList()
                : deployment.oldInstances();
        String what = deployment.switchesProtocol() ? "The switch to the streams protocol" : "A new version";
        String who = running.isEmpty() ? "all instances of the running version" : HumanReadable.names(running);
        String text = "It starts when " + who + (running.size() == 1 ? " has" : " have") + " left.";
        return Problem.of(Kind.DEPLOYMENT_WAITING, "", what + " is waiting", text, deployment.since());
    }
}
