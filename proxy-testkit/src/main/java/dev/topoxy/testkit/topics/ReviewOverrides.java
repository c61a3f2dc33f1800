package dev.topoxy.testkit.topics;

import static dev.topoxy.testkit.topics.TopicChangePlatform.patiently;

import dev.topoxy.testkit.harness.Proxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Edits {@code topology.changes.groups} in the file of a running proxy, and waits for the reload. Thread-safe. */
public final class ReviewOverrides {

    private static final String CLUSTER = "clusters: [{";

    private final Proxy proxy;
    private final Path file;
    private final String original;
    private final Map<String, String> byApplication = new TreeMap<>();

    ReviewOverrides(Proxy proxy, Path file) {
        this.proxy = proxy;
        this.file = file;
        try {
            original = Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the value of {@code topology.changes} that the proxy applies to an application. */
    public String valueFor(String application) {
        return patiently("the review of " + application)
                .until(() -> proxy.api().getIfOk("groups/" + application), group -> group.isPresent())
                .orElseThrow()
                .findPath("topologyChanges")
                .asText();
    }

    void set(String application, String value) throws IOException {
        if (valueFor(application).equals(value)) {
            return;
        }
        synchronized (this) {
            byApplication.put(application, value);
            write();
        }
        patiently("the review of " + application).until(() -> valueFor(application), value::equals);
    }

    /** Takes back what {@link #set} has done, if anything. */
    void remove(String application) throws IOException {
        String removed;
        synchronized (this) {
            removed = byApplication.remove(application);
            if (removed == null) {
                return;
            }
            write();
        }
        patiently("the review of " + application).until(() -> valueFor(application), now -> !now.equals(removed));
    }

    private void write() throws IOException {
        String groups = byApplication.entrySet().stream()
                .map(each -> '"' + each.getKey() + "\": " + each.getValue())
                .collect(Collectors.joining(", ", "topology.changes.groups: {", "}, "));
        Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.writeString(next, byApplication.isEmpty() ? original : original.replace(CLUSTER, CLUSTER + groups));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
