package dev.topoxy.app.api;

import dev.topoxy.app.http.NotFoundException;
import dev.topoxy.filters.application.Group;
import dev.topoxy.filters.application.GroupCatalog;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.RejectedVersion;
import java.util.List;
import java.util.Optional;

/**
 * Finds clusters, groups and versions by the names in a request. Throws {@link NotFoundException} if there is no match.
 */
record GroupCatalogs(List<GroupCatalog> all) {

    private static final String NO_TOPOLOGY =
            "No topology of this group is known. Only applications with group.protocol=streams send theirs.";

    GroupCatalogs {
        all = List.copyOf(all);
    }

    GroupCatalog cluster(String name) {
        return all.stream()
                .filter(cluster -> cluster.cluster().equals(name))
                .findFirst()
                .orElseThrow(() -> new NotFoundException(
                        "There is no such cluster, or topology descriptions are disabled for it."));
    }

    static Group group(GroupCatalog cluster, String id) {
        return cluster.group(id).orElseThrow(() -> new NotFoundException("There is no such group."));
    }

    static GroupDocument document(GroupCatalog cluster, String group) {
        return cluster.document(group)
                .orElseThrow(() -> new NotFoundException(
                        cluster.group(group).map(GroupCatalogs::reason).orElse(NO_TOPOLOGY)));
    }

    /** Returns the reason why there is no description of a group, as a sentence. */
    static String reason(Group group) {
        return "No description is stored: " + group.reason() + (group.reason().endsWith(".") ? "" : ".");
    }

    /**
     * Returns a requested version.
     *
     * @param id id of the version, its {@link #number}, or the digest of a rejected version; the number after the
     *     newest version stands for the one that waits to be deployed
     */
    static DescriptionVersion version(
            GroupCatalog cluster, GroupDocument document, Optional<String> id, DescriptionVersion defaultVersion) {
        if (id.isEmpty()) {
            return defaultVersion;
        }
        return document.versions().stream()
                .filter(version -> version.id().toString().equals(id.get())
                        || Integer.toString(number(document, version)).equals(id.get()))
                .findFirst()
                .or(() -> document.rejected().stream()
                        .map(RejectedVersion::version)
                        .filter(version -> version.digest().equals(id.get()))
                        .findFirst())
                .or(() -> Optional.of(document.versions().size() + 1)
                        .filter(next -> next.toString().equals(id.get()))
                        .flatMap(next -> cluster.deployment(document.groupId()))
                        .flatMap(Deployment::description))
                .orElseThrow(() -> new NotFoundException("The group has no description with this id or number."));
    }

    /** Returns the number of a version that has run. The oldest one in the history has the number 1. */
    static int number(GroupDocument document, DescriptionVersion version) {
        return document.versions().size() - document.versions().indexOf(version);
    }

    /** Returns a string that identifies a version. */
    static String tag(DescriptionVersion version) {
        return version.id() + "-" + version.digest() + "-" + version.storedAt().toEpochMilli();
    }
}
