package dev.topoxy.incident;

import java.util.Locale;

/** How the application of an incident is deployed. Each method returns a changed copy. */
record Setup(String protocol, boolean isExactlyOnce, int instances, Route route, boolean hasOwnCluster) {

    static final Setup STREAMS = new Setup("streams", false, 1, Route.PROXY, false);
    static final Setup CLASSIC = new Setup("classic", false, 1, Route.PROXY, false);
    static final Setup SHARE = new Setup("share", false, 1, Route.PROXY, false);
    static final Setup CONSUMER = new Setup("consumer", false, 1, Route.PROXY, false);

    /** The way from the instances to the brokers. */
    enum Route {
        /** One proxy with default settings, which can ask the brokers itself. */
        PROXY,
        /** One proxy without credentials, in front of a listener that requires a login and checks ACLs. */
        SECURED,
        /** Proxies that share a {@code kafka} store. The instances are spread over them. */
        SIDECARS
    }

    Setup exactlyOnce() {
        return new Setup(protocol, true, instances, route, hasOwnCluster);
    }

    Setup times(int count) {
        return new Setup(protocol, isExactlyOnce, count, route, hasOwnCluster);
    }

    Setup secured() {
        return new Setup(protocol, isExactlyOnce, instances, Route.SECURED, hasOwnCluster);
    }

    Setup sidecars() {
        return new Setup(protocol, isExactlyOnce, instances, Route.SIDECARS, hasOwnCluster);
    }

    /** Gives the application three brokers, which its script may kill. */
    Setup onOwnCluster() {
        return new Setup(protocol, isExactlyOnce, instances, route, true);
    }

    @Override
    public String toString() {
        return protocol
                + (isExactlyOnce ? ", exactly-once" : "")
                + (instances > 1 ? ", " + instances + " instances" : "")
                + (hasOwnCluster ? ", three brokers" : "")
                + (route == Route.PROXY ? "" : ", " + route.name().toLowerCase(Locale.ROOT));
    }
}
