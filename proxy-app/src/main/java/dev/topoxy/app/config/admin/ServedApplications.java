package dev.topoxy.app.config.admin;

/**
 * The values of the setting {@code admin.applications}: which Streams applications the admin port shows. A caller's
 * roles can restrict them further.
 */
public enum ServedApplications {
    /**
     * All applications, including those known only from the description store, from other proxies or from the brokers.
     */
    ALL,
    /**
     * Only applications with a group member that has connected through this proxy, and that the brokers have accepted.
     */
    OWN
}
