package dev.topoxy.app.api;

import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.HttpException;
import dev.topoxy.app.http.Route;
import dev.topoxy.monitor.judge.impact.Confirmations;
import dev.topoxy.monitor.judge.impact.TopicChange;
import dev.topoxy.monitor.report.command.TopicReport;
import java.util.Optional;

/** API endpoint that says who uses a topic, and what more partitions or its deletion would break. Changes nothing. */
record TopicApi(ClusterLookup clusters) {

    private static final String IF_PARTITIONS = "ifPartitions";
    private static final String IF_DELETED = "ifDeleted";

    Route route() {
        return Route.querying(ClusterLookup.CLUSTER + "/topics/{topic}", request -> AdminResponse.json(topic(request)));
    }

    private TopicUsers topic(AdminRequest request) {
        String topic = request.argument("topic");
        Optional<TopicChange> change = change(request);
        Confirmations confirmed =
                request.parameter("confirm").map(TopicApi::confirmations).orElse(Confirmations.NONE);
        TopicReport report = new TopicReport(clusters.applications(request), topic);
        int partitions = report.partitions().orElse(0);
        if (change.orElse(null) instanceof TopicChange.AddPartitions add && add.count() < partitions) {
            throw HttpException.badRequest(add.count() + " partitions are fewer than the " + partitions
                    + " that the topic has. Kafka can only add partitions; to get fewer, a tool deletes the topic.");
        }
        return TopicUsers.of(topic, report, change, confirmed);
    }

    private static Confirmations confirmations(String text) {
        try {
            return Confirmations.parse(text);
        } catch (IllegalArgumentException e) {
            throw HttpException.badRequest("The parameter confirm is invalid: " + e.getMessage() + ".");
        }
    }

    private static Optional<TopicChange> change(AdminRequest request) {
        Optional<String> deleted = request.parameter(IF_DELETED);
        boolean hasPartitions = request.parameter(IF_PARTITIONS).isPresent();
        if (deleted.isPresent() && (hasPartitions || !deleted.get().equals("true"))) {
            throw HttpException.badRequest("Set either " + IF_DELETED + "=true, or " + IF_PARTITIONS + " to a number.");
        }
        return hasPartitions
                ? Optional.of(new TopicChange.AddPartitions(request.number(IF_PARTITIONS, 1, 1, Integer.MAX_VALUE)))
                : deleted.map(any -> new TopicChange.Delete());
    }
}
