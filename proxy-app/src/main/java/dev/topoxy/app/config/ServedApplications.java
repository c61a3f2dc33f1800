package dev.topoxy.app.config;

/** The applications that the admin port serves. A caller's roles select among them. */
public enum ServedApplications {
    /** Also those that are known from the store, from other proxies or from the brokers. */
    ALL,
    /** Only those with a member that the brokers have accepted through this proxy. */
    OWN
}
