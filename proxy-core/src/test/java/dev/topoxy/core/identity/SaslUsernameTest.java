package dev.topoxy.core.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerClientInitialResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SaslUsernameTest {

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] bearer(String claims) {
        return bytes("n,,\u0001auth=Bearer " + jwt(claims) + "\u0001\u0001");
    }

    private static String jwt(String claims) {
        return "e30." + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes(claims)) + ".c2ln";
    }

    /** Checks how Kafka's code reads the same message. */
    private static void assertBrokerReads(byte[] message, String token) throws SaslException {
        assertThat(new OAuthBearerClientInitialResponse(message).tokenValue()).isEqualTo(token);
    }

    @Test
    void oauthbearer_ignores_a_token_in_an_extension() throws Exception {
        String alice = jwt("{\"sub\":\"alice\"}");
        String eve = jwt("{\"sub\":\"eve\"}");
        for (String message : List.of(
                "n,,\u0001trace=Bearer " + eve + "\u0001auth=Bearer " + alice + "\u0001\u0001",
                "n,,\u0001auth=bearer " + alice + "\u0001trace=Bearer " + eve + "\u0001\u0001",
                "n,,\u0001auth=Bearer " + eve + "\u0001auth=Bearer   " + alice + "\u0001\u0001",
                "n,a=x\u0001Bearer " + eve + ",\u0001auth=BEARER " + alice + "\u0001\u0001")) {
            assertBrokerReads(bytes(message), alice);
            assertThat(SaslUsername.claimedBy("OAUTHBEARER", bytes(message))).contains("alice");
        }
    }

    @Test
    void escape_sequences_in_an_oauthbearer_subject_are_decoded_like_in_a_broker() {
        assertThat(SaslUsername.claimedBy("OAUTHBEARER", bearer("{\"s\\u0075b\":\" \\u0061li\\/ce\\\\n \"}")))
                .contains("ali/ce\\n");
    }

    @Test
    void a_plain_token_has_the_user_between_nul_characters() {
        assertThat(SaslUsername.claimedBy("PLAIN", bytes("\0alice\0secret"))).contains("alice");
        assertThat(SaslUsername.claimedBy("PLAIN", bytes("bob\0bob\0secret"))).contains("bob");
        assertThat(SaslUsername.claimedBy("PLAIN", bytes("alice"))).isEmpty();
        assertThat(SaslUsername.claimedBy("PLAIN", bytes("\0\0secret"))).isEmpty();
    }

    @Test
    void long_user_names_are_ignored_with_every_mechanism() {
        String name = "a".repeat(513);
        assertThat(SaslUsername.claimedBy("PLAIN", bytes("\0" + name + "\0secret")))
                .isEmpty();
        assertThat(SaslUsername.claimedBy("SCRAM-SHA-256", bytes("n,,n=" + name + ",r=nonce")))
                .isEmpty();
        assertThat(SaslUsername.claimedBy("OAUTHBEARER", bearer("{\"sub\":\"" + name + "\"}")))
                .isEmpty();
    }

    @Test
    void escape_sequences_in_a_scram_user_name_are_decoded() {
        assertThat(SaslUsername.claimedBy("SCRAM-SHA-512", bytes("n,,n=a=2Cb=3Dc=3D2C,r=nonce")))
                .contains("a,b=c=2C");
        assertThat(SaslUsername.claimedBy("SCRAM-SHA-256", bytes("n,,n=tokenid,r=nonce,tokenauth=true")))
                .isEmpty();
        assertThat(SaslUsername.claimedBy("SCRAM-SHA-256", bytes("n,,r=nonce"))).isEmpty();
    }

    @Test
    void the_user_of_an_oauthbearer_token_is_its_subject() {
        assertThat(SaslUsername.claimedBy("OAUTHBEARER", bearer("{\"iss\":\"x\", \"sub\" : \"alice\"}")))
                .contains("alice");
        assertThat(SaslUsername.claimedBy(
                        "OAUTHBEARER", bearer("{\"x\":\"\\\"sub\\\":\\\"eve\\\"\",\"sub\":\"al\\\"ice\"}")))
                .contains("al\"ice");
        assertThat(SaslUsername.claimedBy("OAUTHBEARER", bearer("{}"))).isEmpty();
        assertThat(SaslUsername.claimedBy("OAUTHBEARER", bytes("n,,\u0001auth=Bearer %%%.%%%.%%%\u0001\u0001")))
                .isEmpty();
    }

    @Test
    void the_last_subject_of_an_oauthbearer_token_counts_like_in_a_broker() {
        assertThat(SaslUsername.claimedBy("OAUTHBEARER", bearer("{\"sub\":\"eve\",\"sub\":\"alice\"}")))
                .contains("alice");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'sub':'eve','sub':7}",
                "{'sub':'eve','sub':null}",
                "{'sub':['eve']}",
                "{'sub':{'sub':'eve'}}",
                "['sub':'eve']",
                "{'sub':'eve'",
                "{'sub':'e\\ve'}"
            })
    void the_user_is_unknown_unless_the_subject_is_a_string_in_a_valid_object(String claims) {
        assertThat(SaslUsername.claimedBy("OAUTHBEARER", bearer(claims.replace('\'', '"'))))
                .isEmpty();
    }

    @Test
    void the_user_of_a_deeply_nested_oauthbearer_token_is_unknown() {
        String claims = "{\"sub\":\"alice\",\"a\":" + "[".repeat(100) + "]".repeat(100) + "}";
        assertThat(SaslUsername.claimedBy("OAUTHBEARER", bearer(claims))).isEmpty();
    }

    @Test
    void the_user_of_an_incomplete_oauthbearer_token_is_unknown() {
        String incomplete = "{\"sub\":\"alice\",\"a\":\"" + "\\\"".repeat(5_000);
        assertThat(SaslUsername.claimedBy("OAUTHBEARER", bearer(incomplete))).isEmpty();
    }

    /** A token can also contain the subject of an actor (RFC 8693). */
    @Test
    void nested_subjects_of_an_oauthbearer_token_are_ignored() {
        assertThat(SaslUsername.claimedBy("OAUTHBEARER", bearer("{\"act\":{\"sub\":\"service\"},\"sub\":\"alice\"}")))
                .contains("alice");
        assertThat(SaslUsername.claimedBy("OAUTHBEARER", bearer("{\"act\":{\"sub\":\"service\"}}")))
                .isEmpty();
    }

    private static byte[] mskToken(String moreParameters) {
        String url = "https://kafka.eu-central-1.amazonaws.com/?Action=kafka-cluster%3AConnect"
                + "&X-Amz-Credential=AKIAIOSFODNN7EXAMPLE%2F20260101%2Feu-central-1%2Fkafka-cluster%2Faws4_request"
                + "&X-Amz-Signature=0123abcd" + moreParameters;
        String token = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes(url));
        return bytes("n,,\u0001auth=Bearer " + token + "\u0001\u0001");
    }

    @Test
    void the_user_of_an_msk_token_is_its_access_key_id() {
        assertThat(SaslUsername.claimedBy("OAUTHBEARER", mskToken("&User-Agent=aws-msk-iam-auth%2F2.3.2")))
                .contains("AKIAIOSFODNN7EXAMPLE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"&X-Amz-Credential=OTHER", "&x-amz-credential=OTHER", "&X-Amz-%43redential=OTHER", "&a=%"})
    void the_user_of_an_ambiguous_msk_token_is_unknown(String moreParameters) {
        assertThat(SaslUsername.claimedBy("OAUTHBEARER", mskToken(moreParameters)))
                .isEmpty();
    }

    @Test
    void a_kerberos_token_has_no_readable_user_name() {
        assertThat(SaslUsername.claimedBy("GSSAPI", bytes("\0alice\0secret"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "OAUTHBEARER", "GSSAPI", ""})
    void hostile_tokens_never_cause_an_exception(String mechanism) {
        assertThat(SaslUsername.claimedBy(mechanism, new byte[70_000])).isEmpty();
        assertThat(SaslUsername.claimedBy(mechanism, new byte[0])).isEmpty();
        SaslUsername.claimedBy(mechanism, bearer("{".repeat(40_000)));
        SaslUsername.claimedBy(mechanism, bearer("{\"sub\":\"" + "\\".repeat(40_000)));
        for (int seed = 0; seed < 200; seed++) {
            byte[] noise = new byte[1000];
            new Random(seed).nextBytes(noise);
            SaslUsername.claimedBy(mechanism, noise);
        }
    }
}
