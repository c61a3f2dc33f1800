package dev.topoxy.monitor.model.discovery;

import dev.topoxy.filters.group.Protocol;
import dev.topoxy.monitor.observe.query.Brokers;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;

/**
 * Sends the requests that list and describe a cluster's groups and topics, for one round of the search for
 * applications. Each query method sends one read-only request, and throws the same exceptions as {@link Brokers#ask}.
 */
final class ClusterQueries {

    private final Brokers brokers;

    /** A broker that has just responded. */
    private final Node any;

    private final List<Node> nodes;

    private int requests = 1;

    private ClusterQueries(Brokers brokers, Node any, List<Node> nodes) {
        this.brokers = brokers;
        this.any = any;
        this.nodes = nodes;
    }

    /** Fetches the list of the cluster's brokers from the first of these addresses that responds. */
    static ClusterQueries start(Brokers brokers, List<Node> addresses) throws IOException {
        IOException failure = new IOException("No address of a broker is known");
        for (Node address : addresses) {
            try {
                var metadata =
                        brokers.ask(address, new MetadataRequest.Builder(List.of(), false), MetadataResponseData.class);
                return new ClusterQueries(
                        brokers,
                        address,
                        metadata.brokers().stream()
                                .map(each -> new Node(each.nodeId(), each.host(), each.port()))
                                .toList());
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }

    /** Returns the brokers' addresses for the next {@link #start}, beginning with the one that has responded. */
    List<Node> addresses() {
        return nodes.stream()
                .sorted(Comparator.comparing(node -> !node.equals(any)))
                .toList();
    }

    List<Node> nodes() {
        return nodes;
    }

    /**
     * Returns the cost of this round so far, in queries. One query stands for as many requests as there are brokers.
     */
    int queries() {
        return (int) Math.ceil((double) requests / Math.max(1, nodes.size()));
    }

    private <R extends ApiMessage> R ask(Node broker, AbstractRequest.Builder<?> request, Class<R> type)
            throws IOException {
        requests++;
        return brokers.ask(broker, request, type);
    }

    /**
     * Lists the groups that a broker coordinates, and passes those that may be Streams applications to the callback.
     *
     * @return the number of the broker's groups of any type that Topoxy may see
     */
    int listGroups(Node broker, BiConsumer<String, ListedGroup.Listing> listed) throws IOException {
        var response =
                ask(broker, new ListGroupsRequest.Builder(new ListGroupsRequestData()), ListGroupsResponseData.class);
        if (response.errorCode() != Errors.NONE.code()) {
            throw new IOException(Errors.forCode(response.errorCode()).message());
        }
        for (var group : response.groups()) {
            boolean hasMembers = GroupState.parse(group.groupState()) != GroupState.EMPTY;
            protocol(group)
                    .map(protocol -> new ListedGroup.Listing(broker.id(), protocol, hasMembers))
                    .ifPresent(listing -> listed.accept(group.groupId(), listing));
        }
        return response.groups().size();
    }

    /**
     * Returns the protocol of a group that may be a Streams application. Brokers before 3.8 return no group type. A
     * group whose offsets were only set by a tool has no protocol type.
     */
    private static Optional<Protocol> protocol(ListGroupsResponseData.ListedGroup group) {
        GroupType type = group.groupType().isEmpty() ? GroupType.CLASSIC : GroupType.parse(group.groupType());
        if (type == GroupType.STREAMS) {
            return Optional.of(Protocol.STREAMS);
        }
        boolean consumes =
                group.protocolType().isEmpty() || group.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE);
        return type == GroupType.CLASSIC && consumes ? Optional.of(Protocol.CLASSIC) : Optional.empty();
    }

    List<DescribeGroupsResponseData.DescribedGroup> describeClassic(Node coordinator, List<String> groups)
            throws IOException {
        var request = new DescribeGroupsRequest.Builder(new DescribeGroupsRequestData().setGroups(groups));
        return ask(coordinator, request, DescribeGroupsResponseData.class).groups();
    }

    List<StreamsGroupDescribeResponseData.DescribedGroup> describeStreams(Node coordinator, List<String> groups)
            throws IOException {
        var request =
                new StreamsGroupDescribeRequest.Builder(new StreamsGroupDescribeRequestData().setGroupIds(groups));
        return ask(coordinator, request, StreamsGroupDescribeResponseData.class).groups();
    }

    /**
     * Returns whether the brokers are certain to list every group for Topoxy. Brokers silently omit the groups that a
     * user may not describe, unless the user may describe the cluster. Testing the access to an unused group would
     * prove nothing, because brokers may be configured to allow every resource that has no ACL.
     */
    boolean listsAllGroups() throws IOException {
        var request = new DescribeClusterRequest.Builder(
                new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true));
        try {
            int rights = ask(any, request, DescribeClusterResponseData.class).clusterAuthorizedOperations();
            return Utils.from32BitField(rights).contains(AclOperation.DESCRIBE.code());
        } catch (UnsupportedVersionException e) {
            return false;
        }
    }

    /** Returns the names and prefixes of the topics that have ACLs, or none if the brokers do not show them. */
    Set<String> topicsWithAcls() throws IOException {
        var topics = new ResourcePatternFilter(ResourceType.TOPIC, null, PatternType.ANY);
        var request = new DescribeAclsRequest.Builder(new AclBindingFilter(topics, AccessControlEntryFilter.ANY));
        try {
            return ask(any, request, DescribeAclsResponseData.class).resources().stream()
                    .map(DescribeAclsResponseData.DescribeAclsResource::resourceName)
                    .collect(Collectors.toSet());
        } catch (UnsupportedVersionException e) {
            return Set.of();
        }
    }

    /** Returns the partition counts of all topics that Topoxy may describe. */
    Map<String, Integer> allTopics() throws IOException {
        return partitions(MetadataRequest.Builder.allTopics());
    }

    /**
     * Returns the partition counts of the given topics. A topic that does not exist has the count 0. A topic that
     * Topoxy may not describe is missing from the result.
     */
    Map<String, Integer> partitions(Collection<String> topics) throws IOException {
        return topics.isEmpty() ? Map.of() : partitions(new MetadataRequest.Builder(List.copyOf(topics), false));
    }

    private Map<String, Integer> partitions(MetadataRequest.Builder request) throws IOException {
        Map<String, Integer> partitions = new HashMap<>();
        ask(any, request, MetadataResponseData.class).topics().stream()
                .filter(topic -> topic.errorCode() != Errors.TOPIC_AUTHORIZATION_FAILED.code())
                .forEach(
                        topic -> partitions.put(topic.name(), topic.partitions().size()));
        return partitions;
    }
}
