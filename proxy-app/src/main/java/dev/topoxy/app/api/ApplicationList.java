package dev.topoxy.app.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.monitor.judge.diagnosis.ErrorText;
import dev.topoxy.monitor.judge.diagnosis.FindingText;
import dev.topoxy.monitor.judge.diagnosis.MissingAcls;
import dev.topoxy.monitor.observe.traffic.Failure;
import dev.topoxy.monitor.observe.traffic.RejectedClient;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.view.Applications;
import dev.topoxy.monitor.view.SharedProblem;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One page of the applications of a cluster, most urgent first.
 *
 * @param complete true if the description store has been read, and there is no {@code incomplete} and no
 *     {@code shortages}
 * @param incomplete why applications from before the start of the proxy may be missing
 * @param monitoringOff true if monitoring is off, so that only topologies and deployments are known
 * @param counts number of applications with each status
 * @param failedDescriptions number of applications on all pages whose topology description was rejected, or cannot be
 *     requested because the description store or plugin has failed
 * @param sharedProblems problems of the brokers or of Topoxy that are the most important problem of several
 *     applications, on all pages
 * @param rejectedClients clients that a broker has rejected, and that are not known to be members of a group
 * @param shortages reasons why the numbers may be incomplete, such as a memory limit that was reached
 * @param obstacles what keeps the applications of a sidecar from sending descriptions, each with its fix
 */
public record ApplicationList(
        Instant time,
        String cluster,
        int total,
        boolean complete,
        @Nullable String incomplete,
        @JsonInclude(Include.NON_DEFAULT) boolean monitoringOff,
        Map<String, Integer> counts,
        @JsonInclude(Include.NON_DEFAULT) int failedDescriptions,
        List<Item> applications,
        @JsonInclude(Include.NON_EMPTY) List<Shared> sharedProblems,
        @JsonInclude(Include.NON_EMPTY) List<Rejected> rejectedClients,
        @JsonInclude(Include.NON_EMPTY) List<String> shortages,
        @JsonInclude(Include.NON_EMPTY) List<String> obstacles) {

    /** An application in the list. */
    public record Item(
            @JsonUnwrapped ApplicationSummary summary,
            @Nullable NewVersion deployment) {

        static Item of(Applications cluster, ApplicationSummary summary) {
            return new Item(
                    summary,
                    cluster.groups()
                            .deployment(summary.application())
                            .map(each -> NewVersion.of(cluster, each))
                            .orElse(null));
        }
    }

    record Shared(String kind, String title, Instant since, List<String> applications) {

        static Shared of(SharedProblem problem) {
            return new Shared(
                    JsonRecords.word(problem.kind()), problem.title(), problem.since(), problem.applications());
        }
    }

    /** A client that a broker has rejected. Only its address is verified: a client can claim any client id and user. */
    record Rejected(
            String clientId,
            String address,
            String user,
            String error,
            String title,
            String text,
            @Nullable String command,
            Instant since,
            Instant last,
            long count) {

        static Rejected of(RejectedClient client, List<Verdict> applications) {
            Failure failure = client.failure();
            ErrorText text = ErrorText.of(client);
            Optional<MissingAcls> acls = MissingAcls.of(client);
            FindingText advice = text.advice();
            Optional<String> owner =
                    acls.flatMap(each -> each.ownerAmong(applications.stream().map(Verdict::application)));
            if (owner.isPresent()) {
                advice = advice.nextStep(
                        "No command is offered, because it would give this user the group or the internal topics of"
                                + " application " + owner.get() + ". Check the client's application.id and its login.");
                acls = Optional.empty();
            }

            return new Rejected(
                    client.clientId(),
                    failure.source().address(),
                    failure.source().user(),
                    failure.error(),
                    text.title(),
                    acls.map(MissingAcls::advice)
                            .map(advice::then)
                            .orElse(advice)
                            .whole(),
                    acls.flatMap(MissingAcls::command).orElse(null),
                    failure.first(),
                    failure.last(),
                    failure.count());
        }
    }

    public record NewVersion(
            String state,
            boolean switchesProtocol,
            @Nullable Integer version,
            Instant since,
            Instant deadline,
            @Nullable Wait waiting) {

        static NewVersion of(Applications cluster, Deployment deployment) {
            return new NewVersion(
                    JsonRecords.word(deployment.state()),
                    deployment.switchesProtocol(),
                    cluster.groups().numberOf(deployment).orElse(null),
                    deployment.since(),
                    deployment.deadline(),
                    Wait.of(deployment).orElse(null));
        }
    }
}
