package dev.topoxy.app.http;

import dev.topoxy.app.http.Caller.Login;
import java.net.InetAddress;

/**
 * The unit by which the admin port shares its connections, threads and memory fairly: a token, a signed-in user, or the
 * IP address of a caller without a login. Users behind one reverse proxy are therefore different parties.
 */
record Party(Login login, String name) {

    static Party of(Caller caller, InetAddress address) {
        return new Party(caller.login(), caller.login() == Login.NONE ? address.getHostAddress() : caller.name());
    }

    boolean hasLogin() {
        return login != Login.NONE;
    }
}
