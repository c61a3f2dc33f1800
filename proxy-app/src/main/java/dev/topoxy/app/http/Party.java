package dev.topoxy.app.http;

import dev.topoxy.app.http.Caller.Login;
import java.net.InetAddress;

/**
 * One user of the admin port, for the purpose of sharing connections, threads and memory fairly. A party is a token, a
 * signed-in user, or the IP address of a caller without a login. Signed-in users behind the same reverse proxy are
 * therefore different parties.
 */
record Party(Login login, String name) {

    static Party of(Caller caller, InetAddress address) {
        return new Party(caller.login(), caller.login() == Login.NONE ? address.getHostAddress() : caller.name());
    }

    boolean hasLogin() {
        return login != Login.NONE;
    }
}
