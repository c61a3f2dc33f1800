package dev.topoxy.filters.deploy;

import java.util.Optional;

/**
 * The decision whether one waiting instance ({@link WaitingInstance}) may be deployed, with the settings and the stored
 * description that the decision was based on. If either changes, the instance is reviewed again.
 *
 * @param allowed the changes that were allowed in the group
 * @param storedDigest the digest of the group's newest description at that time, if the store knows it
 * @param ofDescriptions whether the descriptions of both versions were compared, and not only their topics
 * @param mayDescribe whether the client may describe the topics of the running version that the review can name
 */
record ReviewDecision(
        Review review,
        TopologyChanges allowed,
        Optional<String> storedDigest,
        boolean ofDescriptions,
        boolean mayDescribe) {

    ReviewDecision withoutDetails() {
        return new ReviewDecision(review.withoutDetails(), allowed, storedDigest, ofDescriptions, mayDescribe);
    }
}
