package dev.topoxy.filters.description.store;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the directory of the default description store for a cluster id. One installation may be pointed at several Kafka
 * clusters under the same name, {@code main}, and a broker that is created again has a new id. So a directory records
 * its cluster id, and each new id gets the next one: {@code data/main}, {@code data/main@2}, and so on.
 *
 * <p>Release 0.9.0 recorded the bootstrap servers instead. Such a directory gets the id of the first cluster that is reached
 * through one of these servers.
 */
record ClusterDirectories(Path first, String bootstrapServers) {

    private static final Logger log = LoggerFactory.getLogger(ClusterDirectories.class);

    private static final String SERVERS_FILE = ".bootstrap-servers";

    /** Opens the cluster's directory, which is created if there is none. Blocks. */
    DocumentDirectory open(String clusterId) throws IOException {
        Path directory = find(clusterId);
        DocumentDirectory opened = DocumentDirectory.open(directory);
        opened.assign(clusterId);
        warnIfInContainer(directory, fileSystemOf(directory));
        return opened;
    }

    private Path find(String clusterId) throws IOException {
        if (Files.isDirectory(parent())) {
            try (DirectoryStream<Path> all = Files.newDirectoryStream(parent(), this::isCandidate)) {
                for (Path directory : all) {
                    if (read(directory, DocumentDirectory.CLUSTER_ID).equals(clusterId)) {
                        return directory;
                    }
                }
            }
        }
        Path directory = first;
        for (int number = 2; isTaken(directory); number++) {
            directory = Path.of(first + "@" + number);
        }
        return directory;
    }

    Path parent() {
        return Objects.requireNonNull(first.getParent());
    }

    private boolean isCandidate(Path path) {
        return path.toString().replaceFirst("@\\d+$", "").equals(first.toString())
                && Files.isReadable(path.resolve(DocumentDirectory.CLUSTER_ID));
    }

    private boolean isTaken(Path directory) throws IOException {
        String servers = read(directory, SERVERS_FILE);
        return !read(directory, DocumentDirectory.CLUSTER_ID).isEmpty()
                || (!servers.isEmpty()
                        && Collections.disjoint(List.of(servers.split(",")), List.of(bootstrapServers.split(","))));
    }

    private static String fileSystemOf(Path directory) {
        try {
            return Files.getFileStore(directory).type();
        } catch (IOException e) {
            return "unknown";
        }
    }

    /** A container's own files are on {@code overlay} or {@code fuse.fuse-overlayfs}, unlike those of its volumes. */
    static void warnIfInContainer(Path directory, String fileSystem) {
        if (fileSystem.contains("overlay")) {
            log.warn(
                    "{} is not on a volume, so topologies and timelines are lost when this container is removed, as"
                            + " Kubernetes does at each restart. Mount a volume at {}, or set --topology-plugin kafka.",
                    directory,
                    directory.getParent());
        }
    }

    private static String read(Path directory, String file) throws IOException {
        return DocumentDirectory.readText(directory.resolve(file));
    }
}
