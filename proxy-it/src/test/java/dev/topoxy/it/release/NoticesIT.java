package dev.topoxy.it.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** Compares the file NOTICE of the distribution with the libraries in its SBOM. */
class NoticesIT {

    private final Path distribution = Workspace.distribution();

    @Test
    void the_notice_names_exactly_the_shipped_libraries() throws IOException {
        assertThat(inNotice("(?m)^\\S.* \\((\\S+)\\)$"))
                .hasSameElementsAs(libraries().stream()
                        .map(library -> library.path("group").asText())
                        .toList());
    }

    @Test
    void the_license_texts_are_where_the_notice_says() throws IOException {
        assertThat(inNotice(": see (\\S*\\w)"))
                .isNotEmpty()
                .allSatisfy(file -> assertThat(distribution.resolve(file)).isNotEmptyFile());
        assertThat(filesInJar(sbom().at("/metadata/component"))).containsAll(inNotice("(dev/topoxy/\\S+)"));
        for (JsonNode library : libraries()) {
            if (entry(library).contains("in each jar")) {
                assertThat(filesInJar(library))
                        .as(library.path("name").asText())
                        .anyMatch(file -> file.matches("(META-INF/)?LICENSE.*|about.*\\.html"));
            }
        }
    }

    @Test
    void libraries_under_the_eclipse_license_say_where_their_source_is() throws IOException {
        assertThat(libraries())
                .filteredOn(library -> library.path("licenses").toString().matches(".*(EPL|Eclipse).*"))
                .isNotEmpty()
                .allSatisfy(library -> assertThat(entry(library)).containsPattern("source code .* https://"));
    }

    @Test
    void the_sbom_has_the_fields_that_github_needs_to_attest_it() throws IOException {
        assertThat(sbom().fieldNames()).toIterable().contains("bomFormat", "specVersion", "serialNumber");
    }

    private JsonNode sbom() throws IOException {
        return new ObjectMapper().readTree(distribution.resolve("sbom.cdx.json").toFile());
    }

    private List<JsonNode> libraries() throws IOException {
        return sbom().path("components")
                .valueStream()
                .filter(component -> !component.path("group").asText().equals("dev.topoxy"))
                .toList();
    }

    /** Returns the indented lines below the library's group. */
    private String entry(JsonNode library) throws IOException {
        String heading = "(" + library.path("group").asText() + ")\n";
        return String.join("", inNotice(Pattern.quote(heading) + "((?: .*\n)+)"));
    }

    /** Returns the first group of each match. */
    private List<String> inNotice(String regex) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(distribution.resolve("NOTICE")))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private List<String> filesInJar(JsonNode component) throws IOException {
        String name = component.path("name").asText() + "-"
                + component.path("version").asText() + ".jar";
        try (Stream<Path> found =
                        Files.find(distribution.resolve("lib"), 2, (file, attributes) -> file.endsWith(name));
                ZipFile jar = new ZipFile(found.findFirst().orElseThrow().toFile())) {
            return jar.stream().map(ZipEntry::getName).toList();
        }
    }
}
