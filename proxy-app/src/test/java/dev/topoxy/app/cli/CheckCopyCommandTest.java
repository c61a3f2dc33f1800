package dev.topoxy.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.topoxy.app.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what {@code topoxy check-copy} does without a broker. */
class CheckCopyCommandTest {

    private static CommandException failure(String line) {
        return catchThrowableOfType(
                CommandException.class, () -> new CheckCopyCommand().run(List.of(line.split(" ")), Map.of()));
    }

    @Test
    void an_unreachable_cluster_is_named_and_gets_no_verdict() {
        String address = "127.0.0.1:" + FreePorts.one();

        CommandException failure =
                failure("orders --max-request-size 1000 --command-config /dev/null --bootstrap-servers " + address);

        assertThat(failure).hasMessageContainingAll(address + " does not respond", "Fix: check the address");
        assertThat(failure.exitCode()).isEqualTo(1);
        assertThat(failure.output()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "--max-request-size=1, --topic is missing",
        "a/b --max-request-size=1, no legal name",
        "orders, --max-request-size is missing",
        "orders --max-request-size=1m, use a number",
        "orders --max-request-size=2147483648, use a number",
        "orders --max-request-size=1 --partitions=0, --partitions",
        "orders --max-request-size=2147483647, set --bootstrap-servers",
        "orders --max-request-size=1 --command-config=/dev/null, set --bootstrap-servers",
        "orders --max-request-size=1 --command-config=/dev/null --bootstrap-servers=, --bootstrap-servers",
        "orders --max-request-size=1 --command-config=missing.properties, missing.properties"
    })
    void invalid_options_say_what_is_expected(String line, String message) {
        CommandException failure = failure(line);

        assertThat(failure).hasMessageContaining(message);
        assertThat(failure.isUsageError()).isTrue();
    }

    @Test
    void a_setting_of_the_file_that_names_other_brokers_causes_a_warning(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(
                directory.resolve("client.properties"), "bootstrap.servers=a:9092\nkafka.bootstrap.servers=b:9092");
        List<String> warnings = new ArrayList<>();

        BrokerOptions.cluster(
                CommandArguments.parse(BrokerOptions.options(), List.of("--command-config", file.toString())),
                Map.of(),
                warnings::add);

        assertThat(warnings).singleElement().asString().contains("kafka.bootstrap.servers");
    }
}
