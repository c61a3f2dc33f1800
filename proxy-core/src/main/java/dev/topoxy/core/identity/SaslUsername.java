package dev.topoxy.core.identity;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the user name from the first token that a client sends in a SASL exchange. The name is unverified until the
 * broker accepts the exchange. No other part of a token leaves this class.
 */
final class SaslUsername {

    private static final int MAX_TOKEN_BYTES = 64 * 1024;

    /** Limits the memory for a name to 1 KiB. A longer name is not truncated, because that could match another user. */
    private static final int MAX_NAME_CHARS = 512;

    /** A string or a punctuation mark. The string may be unterminated, so that no character is scanned repeatedly. */
    private static final Pattern JSON_TOKEN =
            Pattern.compile("\"((?:[^\"\\\\]++|\\\\.){0,1024}+)(\"?)|[{}\\[\\]:,]", Pattern.DOTALL);

    private static final Pattern JSON_ESCAPE = Pattern.compile("\\\\(u[0-9a-fA-F]{4}|.)", Pattern.DOTALL);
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
     * Parses an OAUTHBEARER message (RFC 7628): {@code n,a=authzid,^Akey=value^A...^A^A}. Only the field
     * {@code auth} contains the client's credential. All others are extensions with arbitrary content. Like brokers,
     * this method uses the last {@code auth} field and ignores the case of the scheme.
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

    /** Returns the outermost {@code sub} claim. A nested one identifies an actor (RFC 8693). */
    private static Optional<String> subject(String claims) {
        Matcher token = JSON_TOKEN.matcher(claims);
        int depth = 0;
        String last = "";
        boolean valueOfSubject = false;
        String subject = "";
        while (token.find()) {
            String text = token.group(1);
            if (text == null) {
                char mark = claims.charAt(token.start());
                depth += mark == '{' || mark == '[' ? 1 : mark == '}' || mark == ']' ? -1 : 0;
                valueOfSubject = mark == ':' && depth == 1 && last.equals("sub");
            } else if (token.group(2).isEmpty()) {
                return Optional.empty();
            } else if (valueOfSubject) {
                subject = unescape(text);
                valueOfSubject = false;
            } else {
                last = unescape(text);
            }
        }
        return validName(subject.trim());
    }

    /** Decodes the escape sequences of a JSON string. */
    private static String unescape(String json) {
        return JSON_ESCAPE.matcher(json).replaceAll(escape -> {
            String code = escape.group(1);
            String character = switch (code.charAt(0)) {
                case 'b' -> "\b";
                case 'f' -> "\f";
                case 'n' -> "\n";
                case 'r' -> "\r";
                case 't' -> "\t";
                case 'u' -> code.length() == 1 ? code : Character.toString(Integer.parseInt(code, 1, 5, 16));
                default -> code;
            };
            return Matcher.quoteReplacement(character);
        });
    }

    private static Optional<String> validName(String name) {
        return name.isEmpty() || name.length() > MAX_NAME_CHARS ? Optional.empty() : Optional.of(name);
    }
}
