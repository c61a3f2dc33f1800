package dev.topoxy.testkit.incident;

import java.util.Locale;

/**
 * How the application of an incident is deployed. Each method returns a changed copy.
 *
 * @param ownBrokers the size of its own cluster; 0 if it shares a broker with other incidents
 */
public record Setup(String protocol, boolean isExactlyOnce, int instances, Route route, int ownBrokers) {

    public static final Setup STREAMS = new Setup("streams", false, 1, Route.PROXY, 0);
    public static final Setup CLASSIC = new Setup("classic", false, 1, Route.PROXY, 0);
    public static final Setup SHARE = new Setup("share", false, 1, Route.PROXY, 0);
    static final Setup CONSUMER = new Setup("consumer", false, 1, Route.PROXY, 0);

    /** The way from the instances to the brokers. */
    public enum Route {
        /** One proxy with default settings, which can ask the brokers itself. */
        PROXY,
        /** Like {@link #PROXY}, but it also requests the metrics of stream threads. */
        MEASURED,
        /** One proxy without credentials, in front of a listener that requires a login and checks ACLs. */
        SECURED,
        /** Proxies that share a {@code kafka} store. The instances are spread over them. */
        SIDECARS
    }

    public Setup exactlyOnce() {
        return new Setup(protocol, true, instances, route, ownBrokers);
    }

    public Setup times(int count) {
        return new Setup(protocol, isExactlyOnce, count, route, ownBrokers);
    }

    public Setup secured() {
        return new Setup(protocol, isExactlyOnce, instances, Route.SECURED, ownBrokers);
    }

    Setup measured() {
        return new Setup(protocol, isExactlyOnce, instances, Route.MEASURED, ownBrokers);
    }

    public Setup sidecars() {
        return new Setup(protocol, isExactlyOnce, instances, Route.SIDECARS, ownBrokers);
    }

    /** Gives the application three brokers, which its script may kill. */
    Setup onOwnCluster() {
        return new Setup(protocol, isExactlyOnce, instances, route, 3);
    }

    /** Gives the application a cluster of one broker, which its script may kill. */
    Setup onOwnBroker() {
        return new Setup(protocol, isExactlyOnce, instances, route, 1);
    }

    @Override
    public String toString() {
        return protocol
                + (isExactlyOnce ? ", exactly-once" : "")
                + (instances > 1 ? ", " + instances + " instances" : "")
                + (ownBrokers > 1 ? ", three brokers" : "")
                + (route == Route.PROXY ? "" : ", " + route.name().toLowerCase(Locale.ROOT));
    }
}
