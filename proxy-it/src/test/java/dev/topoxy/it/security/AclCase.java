package dev.topoxy.it.security;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;

import dev.topoxy.testkit.broker.Grant;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.protocol.Errors;

/** A user with its ACLs, and the expected result of a push by this user. */
enum AclCase {
    READ_AND_TOPICS(Errors.NONE, Grant.onGroup(READ, "read-and-topics"), Grant.onTopic(DESCRIBE, AclCase.INPUT)),
    ALL_ON_GROUP(Errors.NONE, Grant.onGroup(ALL, "all-on-group"), Grant.onTopic(DESCRIBE, AclCase.INPUT)),
    PREFIXED(Errors.NONE, Grant.onGroups(READ, "prefi"), Grant.onTopics(DESCRIBE, "in")),
    WILDCARD(Errors.NONE, Grant.onGroup(READ, "*"), Grant.onTopic(DESCRIBE, "*")),
    EVERYONE(Errors.NONE, Grant.onGroup(READ, "everyone").forEveryone(), Grant.onTopic(DESCRIBE, AclCase.INPUT)),
    SUPER_USER(Errors.NONE),
    READ_WITHOUT_TOPICS(Errors.NONE, Grant.onGroup(READ, "read-without-topics")),
    READ_BUT_TOPICS_DENIED(
            Errors.NONE,
            Grant.onGroup(READ, "read-but-topics-denied"),
            Grant.onTopic(DESCRIBE, AclCase.INPUT),
            Grant.onTopic(DESCRIBE, AclCase.INPUT).denied()),
    READ_BUT_DESCRIBE_DENIED(
            Errors.NONE,
            Grant.onGroup(READ, "read-but-describe-denied"),
            Grant.onGroup(DESCRIBE, "read-but-describe-denied").denied(),
            Grant.onTopic(DESCRIBE, AclCase.INPUT)),
    DESCRIBE_ONLY(
            Errors.GROUP_AUTHORIZATION_FAILED,
            Grant.onGroup(DESCRIBE, "describe-only"),
            Grant.onTopic(DESCRIBE, AclCase.INPUT)),
    DELETE_ONLY(
            Errors.GROUP_AUTHORIZATION_FAILED,
            Grant.onGroup(DELETE, "delete-only"),
            Grant.onTopic(DESCRIBE, AclCase.INPUT)),
    TOPICS_ONLY(Errors.GROUP_AUTHORIZATION_FAILED, Grant.onTopic(ALL, AclCase.INPUT)),
    NOTHING(Errors.GROUP_AUTHORIZATION_FAILED),
    ANOTHER_GROUP(
            Errors.GROUP_AUTHORIZATION_FAILED,
            Grant.onGroup(READ, "another-grou"),
            Grant.onTopic(DESCRIBE, AclCase.INPUT)),
    PREFIXED_BUT_DENIED(
            Errors.GROUP_AUTHORIZATION_FAILED,
            Grant.onGroups(READ, "prefixed-but"),
            Grant.onGroup(READ, "prefixed-but-denied").denied(),
            Grant.onTopic(DESCRIBE, AclCase.INPUT)),
    DENIED_BY_PREFIX(
            Errors.GROUP_AUTHORIZATION_FAILED,
            Grant.onGroup(READ, "denied-by-prefix"),
            Grant.onGroups(ALL, "denied-by").denied(),
            Grant.onTopic(DESCRIBE, AclCase.INPUT)),
    EVERYONE_DENIED(
            Errors.GROUP_AUTHORIZATION_FAILED,
            Grant.onGroup(READ, "everyone-denied"),
            Grant.onGroup(READ, "everyone-denied").denied().forEveryone(),
            Grant.onTopic(DESCRIBE, AclCase.INPUT));

    /** The input topic of all groups. */
    static final String INPUT = "input";

    final Errors expected;

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list
    final List<Grant> grants;

    AclCase(Errors expected, Grant... grants) {
        this.expected = expected;
        this.grants = List.of(grants);
    }

    /** Returns the name of the user, which is also the id of its group. */
    String user() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String password() {
        return user() + "-secret";
    }
}
