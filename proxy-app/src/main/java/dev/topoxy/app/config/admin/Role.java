package dev.topoxy.app.config.admin;

import java.util.Locale;

/** What a caller of the admin port may do. Granting a role also grants the roles that are declared before it. */
public enum Role {
    /** Read the state and the topologies of applications. */
    VIEW,
    /** Publish topologies. */
    PUBLISH,
    /** Change the proxy, such as its log levels. */
    ADMINISTER;

    /** Returns the name in the configuration and the API. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
