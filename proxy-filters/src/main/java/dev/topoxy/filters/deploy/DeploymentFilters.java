package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.filters.client.PartitionLeaders;
import dev.topoxy.filters.description.TopologyDescriptionFilters;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Adds the two filters for deployments of changed topologies to each client connection of one cluster.
 * {@link DeploymentFilter} handles heartbeats, and {@link ReviewFilter} handles the topology descriptions that clients
 * send. Both must come before the filters that implement KIP-1331, because those filters must not see members whose
 * joins the proxy is holding back.
 */
public final class DeploymentFilters implements Feature {
    private final RollingDeployments deployments;
    private final TopologyDescriptionFilters descriptions;
    private final PreviousDescriptions previous;
    private final Admission admission;
    private final RejectedJoins rejectedJoins;
    private final UnreviewedJoins unreviewed;

    /**
     * Creates the feature.
     *
     * @param inputsOfGroup returns the topics that a group is known to read, without blocking
     */
    public DeploymentFilters(
            RollingDeployments deployments,
            TopologyDescriptionFilters descriptions,
            PartitionLeaders leaders,
            Function<String, Set<String>> inputsOfGroup) {
        this.rejectedJoins = new RejectedJoins(inputsOfGroup);
        this.deployments = deployments;
        this.descriptions = descriptions;
        this.previous = new PreviousDescriptions(descriptions);
        this.unreviewed = new UnreviewedJoins(deployments);
        TopicContents contents = new TopicContents(leaders);
        this.admission = new Admission(
                deployments,
                previous,
                contents,
                new ChangeReviewer(descriptions, previous, contents),
                new Rejections(deployments, descriptions.service()),
                unreviewed);
    }

    @Override
    public List<Filter<?, ?>> filters(ClientConnection connection) {
        return List.of(
                new DeploymentFilter(deployments, descriptions, previous, admission, rejectedJoins, unreviewed),
                new ReviewFilter(deployments, descriptions, admission));
    }
}
