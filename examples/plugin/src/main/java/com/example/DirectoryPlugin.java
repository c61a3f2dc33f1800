package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.topoxy.plugin.TopologyDescriptionStore;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Stores the description of each group as a file in a directory that all proxies share, such as a ReadWriteMany volume.
 * It keeps nothing in memory, because another proxy may replace or remove a file at any time.
 */
public final class DirectoryPlugin extends TopologyDescriptionStore {

    private static final String DIRECTORY = "directory";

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
        // The file is renamed when it is complete, so that other proxies never read a part of it.
        Path partial = directory.resolve(UUID.randomUUID() + ".partial");
        try {
            try (var file = new FileOutputStream(partial.toFile());
                    var out = new DataOutputStream(new BufferedOutputStream(file))) {
                out.writeUTF(topologyDescriptionId.toString());
                DescriptionFormat.write(out, description);
                out.flush();
                file.getFD().sync();
            }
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
        try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(fileOf(groupId))))) {
            boolean hasId = in.readUTF().equals(topologyDescriptionId.toString());
            return CompletableFuture.completedFuture(hasId ? DescriptionFormat.read(in) : null);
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

    /** Clients choose the group id, so it may be "../x", or too long for a file name. Its hash is neither. */
    private Path fileOf(String groupId) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(groupId.getBytes(UTF_8));
            return directory.resolve(HexFormat.of().formatHex(hash));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java runtime has SHA-256", e);
        }
    }
}
