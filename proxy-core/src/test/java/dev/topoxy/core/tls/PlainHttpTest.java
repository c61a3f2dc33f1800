package dev.topoxy.core.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.net.SocketException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlainHttpTest {

    @ParameterizedTest
    @CsvSource({
        "http://localhost:9190/, false",
        "http://me:secret@LOCALHOST, false",
        "http://127.0.0.2, false",
        "http://[::1]:9190, false",
        "https://203.0.113.7, false",
        "HTTP://203.0.113.7, true",
        "http://[2001:db8::1], true",
        "http://identity_provider/token, true",
        "http://localhost.invalid, true",
        "http://127.0.0.1.invalid, true",
        "http://localhost:1@203.0.113.7, true",
        "http://203.0.113.7/@localhost, true"
    })
    void only_tls_and_loopback_keep_a_request_private(String url, boolean leaves) {
        assertThat(PlainHttp.leavesMachine(url)).isEqualTo(leaves);
    }

    /** The health check of the image connects to the address on which the admin port listens. */
    @Test
    void the_addresses_of_this_machine_need_no_tls() throws SocketException {
        assertThat(NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .filter(Inet4Address.class::isInstance))
                .isNotEmpty()
                .noneMatch(address -> PlainHttp.leavesMachine("http://" + address.getHostAddress()));
    }
}
