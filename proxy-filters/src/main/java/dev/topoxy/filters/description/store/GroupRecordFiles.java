package dev.topoxy.filters.description.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stores one file for each group in a subdirectory of the {@code file} description store. Topoxy's application monitor
 * uses one instance for the event timelines of applications, and another instance for the state that the monitor
 * restores after a restart. Earlier Topoxy releases ignore the subdirectories.
 */
final class GroupRecordFiles implements GroupRecords {

    private static final int MAX_FILE_BYTES = 1 << 20;

    private final FileTopologyStore store;
    private final String name;

    GroupRecordFiles(FileTopologyStore store, String name) {
        this.store = store;
        this.name = name;
    }

    @Override
    public boolean isLoaded() {
        return store.isOpen();
    }

    /** Returns false, because the directory is locked against other proxies. */
    @Override
    public boolean isShared() {
        return false;
    }

    @Override
    public long revision(String groupId) {
        return 0;
    }

    @Override
    public Optional<byte[]> read(String groupId) throws IOException {
        return store.access().read(parent -> read(file(parent, groupId, ".bin")));
    }

    @Override
    public void readAll(Consumer<byte[]> reader) throws IOException {
        for (Path file : files("*.bin")) {
            store.access().read(parent -> read(file)).ifPresent(reader);
        }
    }

    private static Optional<byte[]> read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(in.readNBytes(MAX_FILE_BYTES));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    @Override
    public synchronized long write(String groupId, byte[] value) throws IOException {
        store.access().write(value.length, parent -> {
            parent.prepareWrite();
            Files.createDirectories(parent.path().resolve(name));
            Path unfinished = file(parent, groupId, ".tmp");
            Files.deleteIfExists(unfinished);
            try (FileChannel channel = DocumentDirectory.openForWriting(unfinished, StandardOpenOption.CREATE_NEW)) {
                Channels.newOutputStream(channel).write(value);
                channel.force(true);
            }
            Files.move(unfinished, file(parent, groupId, ".bin"), StandardCopyOption.ATOMIC_MOVE);
        });
        return revision(groupId);
    }

    @Override
    public synchronized void removeBefore(Instant time) throws IOException {
        for (Path file : files("*.{bin,tmp}")) {
            store.access().change(parent -> {
                if (Files.getLastModifiedTime(file).toInstant().isBefore(time)) {
                    Files.delete(file);
                }
            });
        }
    }

    private List<Path> files(String glob) throws IOException {
        return store.access().read(parent -> {
            Path directory = parent.path().resolve(name);
            return Files.isDirectory(directory) ? DocumentDirectory.list(directory, glob) : List.of();
        });
    }

    private Path file(DocumentDirectory parent, String groupId, String suffix) {
        return parent.path().resolve(name).resolve(GroupFileName.of(groupId).replaceFirst("\\.json$", suffix));
    }
}
