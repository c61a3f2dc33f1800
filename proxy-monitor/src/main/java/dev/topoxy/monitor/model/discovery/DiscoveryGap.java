package dev.topoxy.monitor.model.discovery;

import java.util.Optional;

/**
 * The reasons why Topoxy may have missed applications, or parts of them, when it searched the cluster by querying the
 * brokers. Each reason has a text for the user. The texts name no group, because any user may read them.
 */
enum DiscoveryGap {
    STARTING("Topoxy is looking for the applications of the cluster."),
    NO_CREDENTIALS(
            "Topoxy cannot discover applications, because the brokers do not answer it. If they require a login or"
                    + " TLS, set `--command-config` or `upstream.command.config`. Check the connection with `topoxy"
                    + " doctor`."),
    UNREACHABLE("Topoxy cannot discover applications, because the brokers do not answer it. Check the connection with"
            + " `topoxy doctor`."),
    LOGIN_FAILED("Topoxy cannot discover applications, because its login or TLS handshake has failed. Check its"
            + " credentials with `topoxy doctor`."),
    NO_GROUPS("The brokers list no groups for Topoxy. If there are any, allow its user to DESCRIBE all groups and"
            + " topics."),
    DENIED("Topoxy may not describe some groups or their topics, so applications may be missing. Allow its user to"
            + " DESCRIBE all groups and topics."),
    HIDDEN_GROUPS(
            "Topoxy's user may not describe the cluster, so the brokers may hide applications. Allow it to DESCRIBE"
                    + " all groups and the cluster, or name your applications with `--applications`."),
    HIDDEN_TOPICS(
            "Topoxy's user may not describe all topics, so the brokers may hide changelogs and stopped applications."
                    + " Allow it to DESCRIBE all topics, or with `--applications` those that start with their ids."),
    UNANSWERED(
            "Some discovered applications may be missing or out of date. A broker does not answer, or its response is"
                    + " too large for Topoxy's heap (-Xmx)."),
    NO_TOPICS("Stores and stopped applications may be missing. The brokers do not list their topics, or the list is too"
            + " large for Topoxy's heap (-Xmx)."),
    NO_MEMORY("The cluster has more groups than fit into Topoxy's heap, so applications may be missing. Raise -Xmx.");

    private final String text;

    DiscoveryGap(String text) {
        this.text = text;
    }

    static Optional<DiscoveryGap> of(ListedGroup.Result result) {
        return switch (result) {
            case DENIED -> Optional.of(DENIED);
            case FAILED -> Optional.of(UNANSWERED);
            case NONE, APPLICATION, OTHER, MOVED -> Optional.empty();
        };
    }

    String text() {
        return text;
    }
}
