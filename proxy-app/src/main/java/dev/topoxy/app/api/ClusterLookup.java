package dev.topoxy.app.api;

import dev.topoxy.app.config.admin.Role;
import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.Caller;
import dev.topoxy.app.http.HttpException;
import dev.topoxy.filters.coordinator.obstacle.Obstacles;
import dev.topoxy.filters.coordinator.version.DescriptionUnavailableException;
import dev.topoxy.filters.coordinator.version.Group;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.description.store.DescriptionStoreException;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.RejectedVersion;
import dev.topoxy.monitor.view.Applications;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Looks up the cluster, group and topology version that an API request names, and responds with status 404 if there is
 * no match.
 *
 * <p>Endpoints get all their data through this class, which restricts the data to the applications that the caller may
 * view. To the caller, other applications seem not to exist.
 */
final class ClusterLookup {

    static final String PATH = "/api/v1/clusters";
    static final String CLUSTER = PATH + "/{cluster}";
    static final String GROUP = CLUSTER + "/groups/{group}";

    private static final String NO_TOPOLOGY =
            "No topology of this group is known. It appears when a Kafka Streams application gets its tasks through"
                    + " Topoxy.";

    private final List<Applications> all;
    private final List<Obstacles> obstacles;

    /** The names of the clusters whose default store ends with this process. */
    private final Set<String> forgetful;

    ClusterLookup(List<Applications> all) {
        this(all, List.of(), Set.of());
    }

    ClusterLookup(List<Applications> all, List<Obstacles> obstacles, Set<String> forgetful) {
        this.all = List.copyOf(all);
        this.obstacles = List.copyOf(obstacles);
        this.forgetful = Set.copyOf(forgetful);
    }

    /** Returns whether a restart would lose what is stored for the cluster, although the user has not chosen that. */
    boolean forgetsByDefault(AdminRequest request) {
        return forgetful.contains(request.argument("cluster"));
    }

    List<Applications> all(AdminRequest request) {
        Caller caller = request.caller();
        return caller.mayForAll(Role.VIEW)
                ? all
                : all.stream()
                        .map(cluster -> cluster.restrictedTo(name -> caller.may(Role.VIEW, name)))
                        .toList();
    }

    Applications applications(AdminRequest request) {
        return all(request).stream()
                .filter(cluster -> cluster.groups().cluster().equals(request.argument("cluster")))
                .findFirst()
                .orElseThrow(() -> HttpException.notFound("There is no such cluster."))
                .cancellable(request::stopIfCancelled);
    }

    GroupCatalog groups(AdminRequest request) {
        return applications(request).groups();
    }

    /** Returns what keeps the applications of a sidecar from sending descriptions, each with its fix. */
    List<String> obstacles(AdminRequest request) {
        return obstacles(request, any -> true);
    }

    private List<String> obstacles(AdminRequest request, Predicate<String> groups) {
        return obstaclesOfCluster(request)
                .flatMap(each -> each.all(groups.and(name -> request.caller().may(Role.VIEW, name))).stream())
                .toList();
    }

    private Stream<Obstacles> obstaclesOfCluster(AdminRequest request) {
        return obstacles.stream().filter(each -> each.catalog().cluster().equals(request.argument("cluster")));
    }

    /** Returns the stored topology descriptions and their history for the group that the request's path names. */
    GroupDocument document(AdminRequest request) {
        return document(request, request.argument("group"));
    }

    GroupDocument document(AdminRequest request, String group) {
        GroupCatalog cluster = groups(request);
        Optional<String> failure = cluster.isLoaded()
                ? Optional.empty()
                : obstaclesOfCluster(request).findAny().flatMap(Obstacles::connectionFailure);
        if (failure.isPresent()) {
            // What keeps clients from the brokers usually keeps the store from them too, and then waiting is no fix.
            String store = cluster.outage().isPresent()
                    ? DescriptionStoreException.UNAVAILABLE
                    : "The description store has not been read yet.";
            throw new DescriptionUnavailableException(store + " " + failure.get(), true);
        }
        return cluster.document(group).orElseThrow(() -> noDescription(request, group));
    }

    /**
     * Returns the topology version that a query parameter names, or the current version if the parameter is absent.
     * Responds with status 404 if that version has no description. A group has no current version if all stored
     * versions belong to an earlier group with the same id.
     */
    DescriptionVersion described(AdminRequest request, String parameter, GroupDocument document) {
        Predicate<DescriptionVersion> hasDescription = version -> version.origin() != Origin.OBSERVED;
        Optional<DescriptionVersion> named = version(request, parameter, document);
        if (named.isPresent()) {
            return named.filter(hasDescription)
                    .orElseThrow(() -> HttpException.notFound("Only the topics of this version are known."));
        }
        GroupCatalog cluster = groups(request);
        return cluster.current(document)
                .filter(hasDescription)
                .orElseThrow(() -> noDescription(request, document.groupId()));
    }

    private HttpException noDescription(AdminRequest request, String group) {
        Optional<String> reason = groups(request).lookUp(group).map(ClusterLookup::reason);
        List<String> sentences = Stream.concat(reason.stream(), obstacles(request, group::equals).stream())
                .toList();
        return HttpException.notFound(sentences.isEmpty() ? NO_TOPOLOGY : String.join(" ", sentences));
    }

    /** Returns the reason why there is no description of a group, as a sentence. */
    static String reason(Group group) {
        return "No description is stored: " + group.reason() + (group.reason().endsWith(".") ? "" : ".");
    }

    /**
     * Returns the topology version that a query parameter names, or empty if the parameter is absent. The parameter's
     * value is the id of a version, its number, or the digest of a version that has not run. The version that waits
     * to be deployed has the number that it will get.
     */
    Optional<DescriptionVersion> version(AdminRequest request, String parameter, GroupDocument document) {
        return request.parameter(parameter)
                .map(id -> document.allVersions().stream()
                        .filter(version -> version.id().toString().equals(id)
                                || Integer.toString(version.number()).equals(id))
                        .findFirst()
                        .or(() -> Stream.concat(
                                        document.rejected().stream().map(RejectedVersion::version),
                                        document.observed().published().stream())
                                .filter(version -> version.digest().equals(id))
                                .findFirst())
                        .or(() -> groups(request)
                                .deployment(document.groupId())
                                .flatMap(Deployment::description)
                                .filter(waiting -> waiting.digest().equals(id)
                                        || Integer.toString(document.numberIfPushed(waiting.digest()))
                                                .equals(id)))
                        .orElseThrow(() -> HttpException.notFound("The group has no description with this id or number."
                                + historyHint(groups(request)))));
    }

    /** Returns why a cluster has no earlier versions, and the fix, after a space. Empty if the cluster keeps them. */
    static String historyHint(GroupCatalog cluster) {
        return cluster.keepsEarlierVersions()
                ? ""
                : " A plugin keeps no earlier versions. To keep them, add `kafka.copy: {}` to `topology.description`.";
    }

    /** Returns a string that identifies a version in the ETag of a response. */
    static String tag(DescriptionVersion version) {
        return version.id() + "-" + version.digest() + "-" + version.storedAt().toEpochMilli()
                + version.topics()
                        .map(topics -> "-" + Integer.toHexString(topics.hashCode()))
                        .orElse("");
    }
}
