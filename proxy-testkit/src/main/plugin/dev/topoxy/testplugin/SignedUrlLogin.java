package dev.topoxy.testplugin;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;

/**
 * Creates tokens like those of Amazon MSK with IAM, and verifies them in a broker. A token is a signed URL of the region
 * in Base64, not a JWT. The option {@code user} is the access key ID.
 */
public final class SignedUrlLogin implements AuthenticateCallbackHandler {

    private static final String SIGNATURE = "&X-Amz-Signature=";
    private static final String CREDENTIAL = "X-Amz-Credential=";
    private static final byte[] KEY = "secret access key".getBytes(StandardCharsets.UTF_8);

    /** Session tokens have more than a thousand characters. */
    private static final String SESSION = "IQoJb3JpZ2luX2VjE".repeat(80);

    private String user = "";

    @Override
    public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> modules) {
        user = String.valueOf(modules.get(0).getOptions().get("user"));
    }

    @Override
    public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (callback instanceof OAuthBearerTokenCallback requested) {
                requested.token(new Token(signedUrl(), user));
            } else if (callback instanceof OAuthBearerValidatorCallback received) {
                verify(received);
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    private String signedUrl() {
        String date = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'")
                .withZone(ZoneOffset.UTC)
                .format(Instant.now());
        String url = "https://kafka.eu-central-1.amazonaws.com/?Action=kafka-cluster%3AConnect"
                + "&X-Amz-Algorithm=AWS4-HMAC-SHA256&" + CREDENTIAL + user
                + "%2F" + date.substring(0, 8) + "%2Feu-central-1%2Fkafka-cluster%2Faws4_request&X-Amz-Date=" + date
                + "&X-Amz-Expires=900&X-Amz-SignedHeaders=host&X-Amz-Security-Token=" + SESSION;
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString((url + SIGNATURE + signature(url)).getBytes(StandardCharsets.UTF_8));
    }

    private static void verify(OAuthBearerValidatorCallback received) {
        String url = new String(Base64.getUrlDecoder().decode(received.tokenValue()), StandardCharsets.UTF_8);
        int end = url.indexOf(SIGNATURE);
        String signed = url.substring(0, end);
        if (!url.substring(end + SIGNATURE.length()).equals(signature(signed))) {
            received.error("invalid_token", null, null);
            return;
        }
        int begin = signed.indexOf(CREDENTIAL) + CREDENTIAL.length();
        received.token(new Token(received.tokenValue(), signed.substring(begin, signed.indexOf("%2F", begin))));
    }

    private static String signature(String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(KEY, "HmacSHA256"));
            return HexFormat.of().formatHex(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {}

    private record Token(String value, String principalName) implements OAuthBearerToken {
        @Override
        public Set<String> scope() {
            return Set.of();
        }

        @Override
        public long lifetimeMs() {
            return System.currentTimeMillis() + 900_000;
        }

        @Override
        public Long startTimeMs() {
            return System.currentTimeMillis();
        }
    }
}
