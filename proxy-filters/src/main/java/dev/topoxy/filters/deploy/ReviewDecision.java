package dev.topoxy.filters.deploy;

import java.util.Optional;

/**
 * The decision whether an application instance that waits in the proxy ({@link WaitingInstance}) may be deployed. The
 * record includes the setting and the stored topology description that the decision was based on. If the setting or the
 * description changes, the instance is reviewed again.
 *
 * @param allowed the changes that were allowed in the group
 * @param storedDigest the digest of the group's newest description at the time of the decision, if the description
 *     store has one
 * @param ofDescriptions whether the descriptions of both versions were compared, and not only their topics
 * @param mayDescribe whether the client has DESCRIBE on the running version's topics, whose names may appear in the
 *     review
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
