package dev.topoxy.productplugin;

import dev.topoxy.plugin.StreamsGroupTopologyDescriptionPlugin;
import dev.topoxy.plugin.TopologyDescriptionStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * One plugin of each kind. Their data is in the {@code directory} that all proxies share. A file has a key in its first
 * line, and then the names of the nodes. They only use what the API of release 0.2.0 has.
 */
public final class SharedPlugins {

    private SharedPlugins() {}

    /** Extends the base class, with one file for each group. It leaves a file GROUP.expired when it expires one. */
    public static final class ByGroup extends TopologyDescriptionStore {
        private Directory files;

        @Override
        public void configure(Map<String, ?> configs) {
            super.configure(configs);
            files = new Directory(configs);
            for (String name : files.names()) {
                List<String> lines = files.lines(name);
                if (!name.contains(".") && !lines.isEmpty()) {
                    adopt(name, Uuid.fromString(lines.get(0)));
                }
            }
        }

        @Override
        protected CompletableFuture<Void> store(
                AuthorizableRequestContext context, String group, Uuid id, StreamsGroupTopologyDescription description) {
            return files.write(group, id, description);
        }

        @Override
        protected CompletableFuture<StreamsGroupTopologyDescription> load(String group, Uuid id) {
            return files.read(group, id);
        }

        @Override
        protected CompletableFuture<Void> remove(String group) {
            return files.delete(group);
        }

        @Override
        protected CompletableFuture<Void> expire(String group) {
            files.write(group + ".expired", "", new StreamsGroupTopologyDescription(List.of(), List.of()));
            return remove(group);
        }
    }

    /** Implements the KIP's interface, with one file for each id. */
    public static final class ById implements StreamsGroupTopologyDescriptionPlugin {
        private Directory files;

        @Override
        public void configure(Map<String, ?> configs) {
            files = new Directory(configs);
        }

        @Override
        public boolean requiresTopologyPush(AuthorizableRequestContext context, String group, Uuid id) {
            return files.lines(group + "@" + id).isEmpty();
        }

        @Override
        public CompletableFuture<Void> setTopology(
                AuthorizableRequestContext context, String group, Uuid id, StreamsGroupTopologyDescription description) {
            return files.write(group + "@" + id, id, description);
        }

        @Override
        public CompletableFuture<StreamsGroupTopologyDescription> getTopology(
                AuthorizableRequestContext context, String group, Uuid id) {
            return files.read(group + "@" + id, id);
        }

        @Override
        public CompletableFuture<Void> deleteTopology(AuthorizableRequestContext context, String group) {
            files.names().stream().filter(name -> name.startsWith(group + "@")).forEach(files::delete);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void close() {}
    }

    /** Implements the interface of Kafka 4.4. */
    public static final class ByEpoch
            implements org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin {
        private Directory files;

        @Override
        public void configure(Map<String, ?> configs) {
            files = new Directory(configs);
        }

        @Override
        public CompletableFuture<Void> setTopology(
                String group, int epoch, StreamsGroupTopologyDescription description) {
            return files.write(group, epoch, description);
        }

        @Override
        public CompletableFuture<StreamsGroupTopologyDescription> getTopology(String group, int epoch) {
            return files.read(group, epoch);
        }

        @Override
        public CompletableFuture<Void> deleteTopology(String group) {
            return files.delete(group);
        }

        @Override
        public void close() {}
    }

    private record Directory(Path path) {

        Directory(Map<String, ?> configs) {
            this(Path.of((String) configs.get("directory")));
        }

        List<String> names() {
            try (Stream<Path> files = Files.list(path)) {
                return files.map(file -> file.getFileName().toString()).toList();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        List<String> lines(String name) {
            try {
                return Files.readAllLines(path.resolve(name));
            } catch (NoSuchFileException e) {
                return List.of();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        CompletableFuture<StreamsGroupTopologyDescription> read(String name, Object key) {
            List<String> lines = lines(name);
            if (lines.isEmpty() || !lines.get(0).equals(key.toString())) {
                return CompletableFuture.completedFuture(null);
            }
            List<Node> nodes = new ArrayList<>();
            lines.stream().skip(1).forEach(node -> nodes.add(new Processor(node, Set.of(), Set.of())));
            return CompletableFuture.completedFuture(
                    new StreamsGroupTopologyDescription(List.of(new Subtopology("0", nodes)), List.of()));
        }

        CompletableFuture<Void> write(String name, Object key, StreamsGroupTopologyDescription description) {
            List<String> lines = new ArrayList<>(List.of(key.toString()));
            description.subtopologies().forEach(each -> each.nodes().forEach(node -> lines.add(node.name())));
            try {
                Path fresh = Files.write(Files.createTempFile(path, "new", ".tmp"), lines);
                Files.move(fresh, path.resolve(name), StandardCopyOption.ATOMIC_MOVE);
                return CompletableFuture.completedFuture(null);
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        CompletableFuture<Void> delete(String name) {
            try {
                Files.deleteIfExists(path.resolve(name));
                return CompletableFuture.completedFuture(null);
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    }
}
