package dev.topoxy.core.tls;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides whether credentials in an HTTP request would cross the network unencrypted. */
public final class PlainHttp {

    /** Finds the host without {@code URI}, which rejects some URLs that Kafka's OAuth client accepts. */
    private static final Pattern HOST = Pattern.compile("(?i)\\s*http://(?:[^/?#]*@)?(\\[[^]]*]|[^:/?#]*)");

    private PlainHttp() {}

    /**
     * Returns whether a URL has the scheme {@code http}, and a host other than {@code localhost} or an IP address of this
     * machine. Resolves no name, because a name may lead elsewhere by the time of the request.
     */
    public static boolean leavesMachine(String url) {
        Matcher http = HOST.matcher(url);
        if (!http.lookingAt() || http.group(1).equalsIgnoreCase("localhost")) {
            return false;
        }
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(http.group(1));
        try {
            return address == null
                    || !(address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null);
        } catch (SocketException e) {
            return true;
        }
    }
}
