package dev.topoxy.core.identity;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the user name from the first token that a client sends in a SASL exchange. The name is unverified until the
 * broker accepts the exchange. No other part of a token leaves this class.
 *
 * <p>A client stays {@code ANONYMOUS} in logs and plugins if it uses GSSAPI, a delegation token, a custom mechanism, a
 * bearer token other than a JWT or that of Amazon MSK, or a name of over 512 characters. If the brokers collect client
 * metrics themselves, the metrics of such a client are ignored.
 */
final class SaslUsername {

    private static final int MAX_TOKEN_BYTES = 64 * 1024;

    /**
     * Limits the memory for a name to 1 KiB. A longer name is not truncated, because the truncated name could be that
     * of another user.
     */
    private static final int MAX_NAME_CHARS = 512;

    /**
     * The parser for the claims of a JWT. It does not cache the names of claims, because a client can send any names
     * before it has logged in.
     */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(32).build())
            .build();

    private static final Pattern BEARER_JWT = Pattern.compile(
            "bearer +[-_a-zA-Z0-9]*\\.([-_a-zA-Z0-9]*)(?:\\.[-_.a-zA-Z0-9]*)?", Pattern.CASE_INSENSITIVE);
    private static final Pattern BEARER_BASE64 = Pattern.compile("bearer +([-_a-zA-Z0-9]+)", Pattern.CASE_INSENSITIVE);
    private static final Pattern AWS_CREDENTIAL = Pattern.compile("X-Amz-Credential", Pattern.CASE_INSENSITIVE);
    private static final Pattern AWS_ACCESS_KEY_ID =
            Pattern.compile("[?&]X-Amz-Credential=([A-Z0-9]{16,128})/\\d{8}/[-a-z0-9]+/kafka-cluster/aws4_request");
    private static final Pattern DELEGATION_TOKEN = Pattern.compile(",tokenauth=true", Pattern.CASE_INSENSITIVE);
    private static final char NUL = 0;

    private SaslUsername() {}

    /**
     * Returns the claimed user name, or empty if the mechanism does not reveal it (GSSAPI), the token is malformed, or
     * the name is too long.
     *
     * @param mechanism name of the mechanism in the handshake
     * @param token first token that the client sent in the exchange
     */
    static Optional<String> claimedBy(String mechanism, byte[] token) {
        if (token.length > MAX_TOKEN_BYTES) {
            return Optional.empty();
        }
        String text = new String(token, StandardCharsets.UTF_8);
        if (mechanism.equals("PLAIN")) {
            return plain(text);
        }
        if (mechanism.startsWith("SCRAM-")) {
            return scram(text);
        }
        if (mechanism.equals("OAUTHBEARER")) {
            return oauthBearer(text);
        }
        return Optional.empty();
    }

    /** Parses a PLAIN token (RFC 4616): authorization ID, NUL, user name, NUL, password. */
    private static Optional<String> plain(String text) {
        int first = text.indexOf(NUL);
        int second = first < 0 ? -1 : text.indexOf(NUL, first + 1);
        if (second < 0) {
            return Optional.empty();
        }
        return validName(text.substring(first + 1, second));
    }

    /**
     * Parses a SCRAM client-first-message (RFC 5802): {@code n,,n=user,r=nonce}. The name may contain the escape
     * sequences {@code =2C} and {@code =3D}. Returns empty for a delegation token (KIP-48): the name is then the
     * token's ID, and only the broker knows the token's owner.
     */
    private static Optional<String> scram(String text) {
        String[] attributes = text.split(",", 5);
        if (attributes.length < 4
                || !attributes[2].startsWith("n=")
                || DELEGATION_TOKEN.matcher(text).find()) {
            return Optional.empty();
        }
        return validName(attributes[2].substring(2).replace("=2C", ",").replace("=3D", "="));
    }

    /**
     * Parses an OAUTHBEARER message (RFC 7628): {@code n,a=authzid,^Akey=value^A...^A^A}. Only the field {@code auth}
     * contains the client's credential. All other fields are extensions with arbitrary content. Like brokers, this
     * method uses the last {@code auth} field and ignores the case of the scheme.
     */
    private static Optional<String> oauthBearer(String text) {
        String[] header = text.split(",", 3);
        if (header.length < 3) {
            return Optional.empty();
        }
        String credential = "";
        for (String field : header[2].split("\u0001", -1)) {
            if (field.startsWith("auth=")) {
                credential = field.substring("auth=".length());
            }
        }
        try {
            Matcher jwt = BEARER_JWT.matcher(credential);
            if (jwt.matches()) {
                return subject(decodeBase64(jwt.group(1)));
            }
            Matcher base64 = BEARER_BASE64.matcher(credential);
            return base64.matches() ? accessKeyId(decodeBase64(base64.group(1))) : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static String decodeBase64(String text) {
        return new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8);
    }

    /**
     * Returns the ID of the access key that signed a token for Amazon MSK. The ID is not secret. Returns empty if the
     * URL names several credentials, because the broker may have verified any of them.
     */
    private static Optional<String> accessKeyId(String signedUrl) {
        String url = URLDecoder.decode(signedUrl, StandardCharsets.UTF_8);
        if (!url.startsWith("https://") || AWS_CREDENTIAL.matcher(url).results().count() != 1) {
            return Optional.empty();
        }
        return AWS_ACCESS_KEY_ID.matcher(url).results().findFirst().map(id -> id.group(1));
    }

    /**
     * Returns the top-level {@code sub} claim. Like a broker, this method uses the last one if there are several. A
     * nested {@code sub} claim is ignored, because it identifies an actor (RFC 8693).
     */
    private static Optional<String> subject(String claims) {
        try (JsonParser json = JSON.createParser(claims)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                return Optional.empty();
            }
            String subject = "";
            for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                JsonToken value = json.nextToken();
                if (name.equals("sub")) {
                    subject = value == JsonToken.VALUE_STRING ? json.getText() : "";
                }
                json.skipChildren();
            }
            return validName(subject.trim());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Optional<String> validName(String name) {
        return name.isEmpty() || name.length() > MAX_NAME_CHARS ? Optional.empty() : Optional.of(name);
    }
}
