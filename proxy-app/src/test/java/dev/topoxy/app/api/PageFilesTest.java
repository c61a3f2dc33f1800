package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class PageFilesTest {

    private static final Pattern IMPORT = Pattern.compile("(?m)^(?:import|export)\\b[^;]*from '(\\.[^']+)';");
    private static final Pattern PRELOAD = Pattern.compile("<link rel=\"modulepreload\" href=\"([^\"]+)\">");

    private static String read(String file) throws IOException {
        try (InputStream in = PageFiles.class.getResourceAsStream("/dev/topoxy/page/" + file)) {
            return new String(Objects.requireNonNull(in, file).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void addImports(String module, Set<String> modules) throws IOException {
        for (MatchResult each : IMPORT.matcher(read(module)).results().toList()) {
            String imported = URI.create(module).resolve(each.group(1)).getPath();
            if (modules.add(imported)) {
                addImports(imported, modules);
            }
        }
    }

    /** Otherwise, the browser finds out one by one which modules it needs. */
    @Test
    void the_page_preloads_all_modules_that_the_first_view_imports() throws IOException {
        Set<String> imported = new TreeSet<>();
        addImports("app.js", imported);
        assertThat(imported).hasSizeGreaterThan(5);
        assertThat(PRELOAD.matcher(read("index.html")).results().map(link -> link.group(1)))
                .containsExactlyInAnyOrderElementsOf(imported);
    }
}
