package dev.topoxy.core.broker;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.junit.jupiter.api.Test;

class TokenCredentialsTest {

    public static final class WithoutLibrary implements AuthenticateCallbackHandler {

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
            throw new NoClassDefFoundError("org/library/Client");
        }

        @Override
        public void handle(Callback[] callbacks) {}

        @Override
        public void close() {}
    }

    @Test
    void a_handler_without_its_library_fails_the_login_with_the_fix() {
        var handler = new LoginSettings.HandlerClass() {
            @Override
            public String name() {
                return WithoutLibrary.class.getName();
            }

            @Override
            public Class<?> load() {
                return WithoutLibrary.class;
            }
        };

        assertThatThrownBy(() -> TokenCredentials.open("main", new LoginSettings.CallbackHandler(handler, Map.of())))
                .isInstanceOf(UpstreamException.class)
                .hasMessageContainingAll("org/library/Client", "one sub-directory of plugins.directory");
    }
}
