package dev.topoxy.app.config.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.admin.AdminAccess.Grant;
import dev.topoxy.app.config.admin.AdminAccess.Rule;
import dev.topoxy.app.config.admin.AdminAccess.Token;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the settings for tokens and single sign-on. */
class AdminAccessTest {

    private static final String SECRET = "0123456789abcdef";

    private static final String INSECURE = "listen: '0.0.0.0:9190', insecure: true";

    @TempDir
    Path home;

    private ProxyConfig load(String admin) throws InvalidConfigException {
        return new ConfigLoader(home, Map.of("EMPTY", ""))
                .fromText(
                        "test.yaml",
                        "admin: {" + admin.replace("SECRET", SECRET)
                                + "}\nclusters: [{bootstrap.servers: 'b:9092'}]\n");
    }

    @Test
    void tokens_and_users_get_their_roles() throws Exception {
        Files.writeString(home.resolve("build"), SECRET + "b\n");
        ProxyConfig config = load("token: SECRETa, tokens: [{name: build, token.file: build, role: publish,"
                + " applications: 'a-*, b'}], sso: {trusted: 127.0.0.1, roles: [{groups: ops, role: view}]}");
        AdminAccess access = config.admin().access();

        assertThat(access.tokens())
                .map(Token::grant)
                .containsExactly(Grant.forAll(Role.ADMINISTER), new Grant(Role.PUBLISH, List.of("a-*", "b")));
        assertThat(access.sso().orElseThrow().rules())
                .containsExactly(new Rule(List.of(), List.of("ops"), Grant.forAll(Role.VIEW)));
        assertThat(config.toString()).doesNotContain(SECRET);
        assertThat(config.restartSettings(load(""))).isEmpty();
    }

    @Test
    void single_sign_on_warns_unless_it_has_a_password() throws Exception {
        Files.writeString(home.resolve("password"), SECRET + "\n");
        String sso = "sso: {trusted: 127.0.0.1, roles: [{groups: ops, role: view}]%s}";

        assertThat(load(sso.formatted("")).warnings())
                .singleElement()
                .asString()
                .contains("can act as any user: set admin.sso.password");
        for (String password : List.of(", password: SECRET", ", password.file: password")) {
            ProxyConfig config = load(sso.formatted(password));
            assertThat(config.warnings()).isEmpty();
            assertThat(config.admin()
                            .access()
                            .sso()
                            .orElseThrow()
                            .password()
                            .orElseThrow()
                            .reveal())
                    .isEqualTo(SECRET);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "token: ''",
                "token: ' '",
                "token: ",
                "token: '${EMPTY}'",
                "token: '${UNSET:-}'",
                "token: '', tokens: []",
                "tokens: '${EMPTY}'",
                "tokens: [{}]",
                "tokens: [~]",
                "tokens: [{name: a, token: '${EMPTY}', role: view}]"
            })
    void an_empty_token_never_opens_the_port_to_other_machines(String token) {
        assertThatThrownBy(() -> load(INSECURE + ", " + token))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining("admin.token");
    }

    @Test
    void an_empty_token_file_leaves_the_port_locked() throws Exception {
        Files.writeString(home.resolve("empty"), " \n");
        ProxyConfig config = load(INSECURE + ", token: '', tokens: [{name: a, token.file: empty, role: view}]");

        assertThat(config.admin().access().requiresLogin()).isTrue();
        assertThat(config.warnings()).singleElement().asString().contains("the token is disabled");
    }

    @Test
    void a_port_that_is_open_to_other_machines_or_by_an_empty_token_warns() throws Exception {
        assertThat(load(INSECURE).warnings())
                .singleElement()
                .asString()
                .contains("sees all applications", "set admin.token");
        assertThat(load("token: '${EMPTY}'").warnings())
                .singleElement()
                .asString()
                .contains("admin.token: is empty");
    }

    @Test
    void each_line_of_the_variable_for_warnings_is_a_warning() throws Exception {
        ProxyConfig config = new ConfigLoader(home, Map.of("TOPOXY_STARTUP_WARNINGS", "Set a.\n\n  Set b.\n"))
                .fromText("test.yaml", "clusters: [{bootstrap.servers: 'b:9092'}]");

        assertThat(config.warnings())
                .containsExactly("TOPOXY_STARTUP_WARNINGS: Set a.", "TOPOXY_STARTUP_WARNINGS: Set b.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        tokens: {name: a, token: SECRET, role: view}                     | specify a list
        tokens: [{name: a, role: view}]                                  | needs either token or token.file
        tokens: [{name: a, token: SECRET}]                               | role is missing
        tokens: [{name: a, token: SECRET, role: admin}]                  | use one of view, publish, administer
        tokens: [{name: a, token: short, role: view}]                    | is shorter than 16 characters
        tokens: [{name: a, token.file: none, role: view}]                | is not a readable file
        tokens: [{name: a, token: SECRET, role: view, applications: []}] | is an empty list
        tokens: [{name: a, token: SECRET, role: view, applications: ''}] | applications
        tokens: [{name: a, token: SECRET, role: view, applications: }]   | has no value
        token: SECRET, tokens: [{name: a, token: SECRET, role: view}]    | is also the token of 'admin'
        token: SECRET, publish: anyone                                   | cannot be combined with tokens
        sso: {roles: [{users: ann, role: view}]}                         | trusted is missing
        sso: {trusted: 127.0.0.1, roles: [{role: view}]}                 | specify users or groups
        sso: {trusted: 127.0.0.1, password: ''}                          | password: is empty
        sso: {trusted: 127.0.0.1, password: }                            | password: has no value
        sso: {trusted: 127.0.0.1, password: short}                       | is shorter than 16 characters
        sso: {trusted: 127.0.0.1, password.file: none}                   | is not a readable file
        """)
    void mistakes_are_explained_without_the_token(String admin, String message) {
        InvalidConfigException invalid = catchThrowableOfType(InvalidConfigException.class, () -> load(admin));

        assertThat(String.join("\n", invalid.errors())).contains(message).doesNotContain(SECRET);
    }
}
