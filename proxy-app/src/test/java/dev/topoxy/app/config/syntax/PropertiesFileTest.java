package dev.topoxy.app.config.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class PropertiesFileTest {

    private static final String KEY = "ssl.key.password";
    private static final String PASSWORD = "gr\u00fcn\u00c5";

    @TempDir
    Path directory;

    private Path saved(String start, Charset charset) throws IOException {
        return Files.write(
                directory.resolve("client.properties"), (start + KEY + "=" + PASSWORD + "\r\n").getBytes(charset));
    }

    private static String password(Path file) throws IOException {
        var entries = PropertiesFile.read(file);
        assertThat(entries).singleElement().matches(entry -> entry.getKey().equals(KEY));
        return entries.get(0).getValue().text();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "UTF-8"})
    void a_file_without_a_byte_order_mark_has_the_values_that_the_tools_of_kafka_read(Charset charset)
            throws IOException {
        Path file = saved("", charset);

        assertThat(password(file)).isEqualTo(Utils.loadProps(file.toString()).getProperty(KEY));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void a_byte_order_mark_decides_the_encoding(Charset charset) throws IOException {
        assertThat(password(saved("\uFEFF", charset))).isEqualTo(PASSWORD);
    }

    static Stream<Arguments> otherFormats() {
        String module = "org.apache.kafka.common.security.plain.PlainLoginModule required";
        return Stream.of(
                arguments("YAML", 2, "spring.kafka.bootstrap-servers: b:9093\nsecurity:\n  protocol: s3cret"),
                arguments("YAML", 2, "---\nspring: # Kafka\n\n  # TLS\n  kafka:\n    bootstrap-servers: b:9093"),
                arguments("YAML", 1, "\"%prod\": &prod\n\tbootstrap.servers: b:9093"),
                arguments("YAML", 1, "bootstrap.servers:\n- a:9093\n- b:9093"),
                arguments("YAML", 2, "bootstrap.servers: b:9093\nsecurity: {protocol: s3cret}"),
                arguments("YAML", 2, "bootstrap.servers: b:9093\nsasl.jaas.config: >-\n  " + module + ";"),
                arguments("YAML", 2, "kind: Secret\nstringData:\n  client.properties: |\n    bootstrap.servers=b:9093"),
                arguments("JSON", 1, "{\n  \"bootstrap.servers\": \"b:9093\"\n}"),
                arguments("JSON", 1, "[{\"sasl.password\":\"s3cret\"}]"),
                arguments("HOCON", 1, "kafka {\n  bootstrap.servers = \"b:9093\"\n}"),
                arguments("HOCON", 2, "bootstrap.servers = \"b:9093\"\nsecurity { protocol = s3cret }"),
                arguments("HOCON", 2, "bootstrap.servers = \"b:9093\"\nsecurity = {\n  protocol = SSL\n}"),
                arguments("HOCON", 1, "include \"tls.conf\"\nbootstrap.servers = \"b:9093\""),
                arguments("JAAS", 1, "KafkaClient {\n  " + module + "\n  password=\"s3cret\";\n};"),
                arguments("JAAS", 2, "bootstrap.servers=b:9093\nKafkaClient { " + module + "; };"),
                arguments("JAAS", 1, "KafkaClient\n{\n  " + module + ";\n};"),
                arguments("TOML", 2, "bootstrap.servers = \"b:9093\"\n[security]\nprotocol = \"SSL\""),
                arguments("XML", 1, "<?xml version=\"1.0\"?>\n<properties/>"),
                arguments("shell", 2, "bootstrap.servers=b:9093\nexport KAFKA_SECURITY_PROTOCOL=s3cret"));
    }

    @ParameterizedTest
    @MethodSource("otherFormats")
    void another_format_is_refused_with_its_name_and_line_but_not_its_content(String format, int line, String text)
            throws IOException {
        for (String saved : List.of(text, "\uFEFF" + text.replace("\n", " \r\n"))) {
            Path file = Files.writeString(directory.resolve("client.properties"), saved);

            assertThatThrownBy(() -> PropertiesFile.read(file))
                    .hasMessageContainingAll(format, "line " + line + ")", "write ")
                    .hasMessageNotContaining("s3cret");
        }
    }

    @Test
    void the_name_of_a_file_only_decides_if_its_lines_are_both_yaml_and_properties() throws IOException {
        Path file = Files.writeString(directory.resolve("application.yml"), KEY + ": 'quoted' # rotated in May");
        assertThatThrownBy(() -> PropertiesFile.read(file)).hasMessageContaining("YAML");

        assertThat(password(Files.writeString(file, KEY + "=plain"))).isEqualTo("plain");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bootstrap.servers: b:9093\nsecurity.protocol : SSL\nacks all",
                "    bootstrap.servers=b:9093\n\tsecurity.protocol=SSL",
                "ssl.endpoint.identification.algorithm:\nsecurity.protocol: SSL",
                "ssl.endpoint.identification.algorithm:\n  security.protocol=SSL",
                "bootstrap.servers: \\\n  a:9093,\\\n  b:9093",
                "bootstrap.servers=[::1]:9093\nspring.kafka.properties[acks]=all",
                "a={cipher}x\nb: {cipher}x\nc={\"d\": 1}\ne={f: 'g'}\nh: ${i:j}\nk: |\nl: >x",
                "schema={\\\n  \"type\": \"record\",\\\n  \"fields\": [\\\n {\\\n }]}",
                "# security:\n#   protocol: SSL\n! [default]\nexport=true\ninclude=a",
                "Kafka settings:\n---\n; exported\n// by hand\nbootstrap.servers=b:9093"
            })
    void properties_that_resemble_another_format_are_read_as_the_tools_of_kafka_read_them(String text)
            throws IOException {
        Path file = Files.writeString(directory.resolve("client.properties"), text);
        Map<Object, Object> read = new HashMap<>();

        PropertiesFile.read(file)
                .forEach(entry -> read.put(entry.getKey(), entry.getValue().text()));

        assertThat(read).isEqualTo(Utils.loadProps(file.toString()));
    }
}
