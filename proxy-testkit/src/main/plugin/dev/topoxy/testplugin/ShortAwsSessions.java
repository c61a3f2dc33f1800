package dev.topoxy.testplugin;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;

/**
 * Makes a broker accept the tokens of aws-msk-iam-auth, as if the credentials behind each one expired soon after it was
 * signed. Like Amazon MSK, it then ends the session and rejects the token. It does not check signatures.
 */
public final class ShortAwsSessions implements AuthenticateCallbackHandler {

    private static final Duration LIFETIME = Duration.ofSeconds(8);
    private static final Pattern DATE = Pattern.compile("X-Amz-Date=(\\w+)");
    private static final Pattern ACCESS_KEY = Pattern.compile("X-Amz-Credential=(\\w+)");

    @Override
    public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> modules) {}

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (!(callback instanceof OAuthBearerValidatorCallback received)) {
                throw new UnsupportedCallbackException(callback);
            }
            String url = new String(Base64.getUrlDecoder().decode(received.tokenValue()), StandardCharsets.UTF_8);
            Instant signed = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmssX").parse(find(DATE, url), Instant::from);
            Instant end = signed.plus(LIFETIME);
            if (end.isBefore(Instant.now())) {
                received.error("invalid_token", null, null);
            } else {
                received.token(new Token(
                        received.tokenValue(), find(ACCESS_KEY, url), signed.toEpochMilli(), end.toEpochMilli()));
            }
        }
    }

    private static String find(Pattern pattern, String url) {
        Matcher matcher = pattern.matcher(url);
        return matcher.find() ? matcher.group(1) : "";
    }

    @Override
    public void close() {}

    private record Token(String value, String principalName, Long startTimeMs, long lifetimeMs)
            implements OAuthBearerToken {
        @Override
        public Set<String> scope() {
            return Set.of();
        }
    }
}
