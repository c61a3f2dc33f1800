package dev.topoxy.app.config;

/**
 * The values of the setting {@code admin.applications}: which Streams applications the admin port shows. A caller's
 * roles can restrict them further.
 */
public enum ServedApplications {
    /** Also those that are known from the store, from other proxies or from the brokers. */
    ALL,
    /** Only those with a member that the brokers have accepted through this proxy. */
    OWN
}
