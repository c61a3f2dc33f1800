package dev.topoxy.core.identity;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Timeout;

/** Reads the user name of random tokens. This must be fast and must never return a password. */
class SaslUsernameFuzzTest {

    @FuzzTest(maxDuration = "3s")
    @Timeout(10)
    void random_tokens_never_reveal_a_password(FuzzedDataProvider data) {
        String mechanism =
                data.pickValue(new String[] {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "GSSAPI"});
        byte[] token = data.consumeRemainingAsBytes();
        Optional<String> user = SaslUsername.claimedBy(mechanism, token);
        user.ifPresent(name -> assertThat(name).isNotEmpty());
        if (mechanism.equals("PLAIN")) {
            String text = new String(token, StandardCharsets.UTF_8);
            String[] parts = text.split("\0", -1);
            assertThat(user)
                    .isEqualTo(
                            parts.length < 3 || parts[1].isEmpty() || parts[1].length() > 512
                                    ? Optional.empty()
                                    : Optional.of(parts[1]));
        }
    }
}
