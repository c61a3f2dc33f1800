package dev.topoxy.app.http;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.limit.HeapShare;
import java.time.Duration;
import java.util.Optional;

/** Creates settings of the admin port for tests. */
public final class AdminPorts {

    private AdminPorts() {}

    public static AdminPort plain(HostPort address) {
        return new AdminPort(address, Optional.empty(), Duration.ofMinutes(1));
    }

    /** Returns a heap share of the size that it has with the default heap. */
    public static HeapShare share() {
        return HeapShare.ofBytes(5 << 20);
    }
}
