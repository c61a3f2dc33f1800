package dev.topoxy.app.http;

import dev.topoxy.app.http.Caller.Login;
import java.net.InetAddress;

/**
 * One of the parties among which the admin port divides its connections, threads and memory: a token or user, or an
 * address without a login. Users behind one reverse proxy are therefore different parties.
 */
record Party(Login login, String name) {

    static Party of(Caller caller, InetAddress address) {
        return new Party(caller.login(), caller.login() == Login.NONE ? address.getHostAddress() : caller.name());
    }

    boolean hasLogin() {
        return login != Login.NONE;
    }
}
