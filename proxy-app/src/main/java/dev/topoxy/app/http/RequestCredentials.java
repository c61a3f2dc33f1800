package dev.topoxy.app.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetAddress;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/**
 * The parts of a request that may identify its caller. They are never passed to endpoints.
 *
 * @param address address of the other end of the connection
 */
record RequestCredentials(InetAddress address, HttpHeaders headers) {

    Optional<String> bearerToken() {
        return authorization("Bearer ");
    }

    /**
     * Returns whether {@code Authorization: Basic} has this password, with any user name. Compares from the end,
     * because oauth2-proxy also sends user names that contain colons.
     */
    boolean hasBasicPassword(byte[] password) {
        byte[] sent;
        try {
            sent = Base64.getDecoder().decode(authorization("Basic ").orElse(""));
        } catch (IllegalArgumentException e) {
            return false;
        }
        int start = sent.length - password.length;
        return start > 0
                && MessageDigest.isEqual(Arrays.copyOfRange(sent, start, sent.length), password)
                && sent[start - 1] == ':';
    }

    private Optional<String> authorization(String scheme) {
        return Optional.ofNullable(headers.get(HttpHeaderNames.AUTHORIZATION))
                .filter(value -> value.regionMatches(true, 0, scheme, 0, scheme.length()))
                .map(value -> value.substring(scheme.length()).strip());
    }

    /** Omits the headers, which contain secrets. */
    @Override
    public String toString() {
        return "RequestCredentials[address=" + address + "]";
    }
}
