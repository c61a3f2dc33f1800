package dev.topoxy.app.api;

import dev.topoxy.app.config.admin.Role;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.Caller;
import dev.topoxy.app.http.Route;
import dev.topoxy.app.json.JsonRecords;
import java.util.List;

/** API endpoint that tells callers who they are and what they may do. */
public final class CallerApi {

    private CallerApi() {}

    /**
     * The API response about a caller. For each role, it lists name patterns of the applications for which the caller
     * has that role.
     *
     * @param role the highest role that the caller has for any application
     */
    public record Identity(
            String name, String login, String role, List<String> view, List<String> publish, List<String> administer) {

        static Identity of(Caller caller) {
            return new Identity(
                    caller.name(),
                    JsonRecords.word(caller.login()),
                    caller.role().orElseThrow().word(),
                    caller.patterns(Role.VIEW),
                    caller.patterns(Role.PUBLISH),
                    caller.patterns(Role.ADMINISTER));
        }
    }

    static Route route() {
        return Route.get("/api/v1/caller", request -> AdminResponse.json(Identity.of(request.caller())));
    }
}
