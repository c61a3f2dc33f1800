package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.SYNC;

import dev.topoxy.plugin.DescriptionJson;
import dev.topoxy.plugin.TopologyDescriptionStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Stores the description of each group as a file in a directory that all proxies share, such as a ReadWriteMany volume.
 * It keeps nothing in memory, because another proxy may replace or remove a file at any time.
 *
 * <p>A file has three lines: the URL-encoded group id, the description's id, and the description as JSON. Its time of
 * modification lies in the future, and is when it expires.
 */
public final class DirectoryPlugin extends TopologyDescriptionStore {

    private static final String DIRECTORY = "directory";
    private static final String SUFFIX = ".txt";

    private Path directory;

    /** Validates plugin.config. "topoxy check" calls this method, so it must not need the directory. */
    public static void check(Map<String, ?> configs) {
        TopologyDescriptionStore.check(configs);
        if (configs.get(DIRECTORY) == null || configs.get(DIRECTORY).toString().isBlank()) {
            throw new ConfigException(DIRECTORY + " is missing: set a directory that all proxies share");
        }
    }

    /** If this method throws an exception, a sidecar relays traffic, and tries again with a new instance. */
    @Override
    public void configure(Map<String, ?> configs) {
        check(configs);
        directory = Path.of(configs.get(DIRECTORY).toString());
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        super.configure(configs);
    }

    /** The client gets its response when the future completes. After a failure, Topoxy asks for the description again. */
    @Override
    protected CompletableFuture<Void> store(
            AuthorizableRequestContext requestContext,
            String groupId,
            Uuid topologyDescriptionId,
            StreamsGroupTopologyDescription description) {
        List<String> lines = List.of(
                URLEncoder.encode(groupId, UTF_8),
                topologyDescriptionId.toString(),
                DescriptionJson.write(description));
        // The file is renamed when it is complete, so that other proxies never read a part of it.
        Path partial = directory.resolve(UUID.randomUUID() + ".partial");
        try {
            Files.write(partial, lines, CREATE_NEW, SYNC);
            Files.setLastModifiedTime(partial, FileTime.from(Instant.now().plus(expiry())));
            Files.move(partial, fileOf(groupId), StandardCopyOption.ATOMIC_MOVE);
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            partial.toFile().delete();
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Completes with null if there is no description with this id. Topoxy then asks a client for it. */
    @Override
    protected CompletableFuture<StreamsGroupTopologyDescription> load(String groupId, Uuid topologyDescriptionId) {
        try {
            List<String> lines = Files.readAllLines(fileOf(groupId));
            boolean hasId = lines.size() == 3 && lines.get(1).equals(topologyDescriptionId.toString());
            return CompletableFuture.completedFuture(hasId ? DescriptionJson.read(lines.get(2)) : null);
        } catch (NoSuchFileException e) {
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Called when the group was deleted or has expired. */
    @Override
    protected CompletableFuture<Void> remove(String groupId) {
        try {
            Files.deleteIfExists(fileOf(groupId));
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Postpones the expiry of a group that is in use. Does nothing if the group has no file. */
    @Override
    protected void keepAlive(String groupId, Duration unseenFor) {
        long deadline = Instant.now().plus(expiry()).minus(unseenFor).toEpochMilli();
        var file = fileOf(groupId).toFile();
        if (file.lastModified() < deadline) {
            file.setLastModified(deadline);
        }
    }

    /** Also finds the groups whose proxies have ended. After a failure, Topoxy tries again within an hour. */
    @Override
    protected CompletableFuture<Set<String>> findExpired() {
        Set<String> expired = new HashSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path file : files) {
                if (Files.getLastModifiedTime(file).toInstant().isBefore(Instant.now())) {
                    Files.readAllLines(file).stream()
                            .findFirst()
                            .ifPresent(groupId -> expired.add(URLDecoder.decode(groupId, UTF_8)));
                }
            }
            return CompletableFuture.completedFuture(expired);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Clients choose the group id, so it may be "../x", or too long for a file name. Its hash is neither. */
    private Path fileOf(String groupId) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(groupId.getBytes(UTF_8));
            return directory.resolve(HexFormat.of().formatHex(hash) + SUFFIX);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java runtime has SHA-256", e);
        }
    }
}
