package dev.topoxy.filters.description.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory with one file per group, which only one store at a time can open. Writes are atomic, and the file is on
 * disk when a write returns. Files of different groups can be used concurrently, but not the file of one group. All
 * methods block.
 */
final class DocumentDirectory implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(DocumentDirectory.class);

    /** Maximum size of a file that is read. Written ones are much smaller, see {@link GroupDocument#trimmed}. */
    private static final long MAX_FILE_BYTES = 64 << 20;

    private static final String UNFINISHED = ".tmp";
    private static final String DAMAGED = ".damaged";

    private final Path directory;
    private final Lock lock;

    private volatile boolean hasUnreadable;

    private DocumentDirectory(Path directory, Lock lock) {
        this.directory = directory;
        this.lock = lock;
    }

    /**
     * Opens the directory. Creates it if it does not exist, and deletes the temporary files of interrupted writes.
     *
     * @throws IOException if the directory cannot be created or written, or is already in use
     */
    static DocumentDirectory open(Path path) throws IOException {
        Path directory = path.toAbsolutePath().normalize();
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, permissions(directory, "rwx------"));
        }
        Lock lock = Lock.acquire(directory);
        try {
            removeUnfinished(directory);
            return new DocumentDirectory(directory, lock);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private static void removeUnfinished(Path directory) throws IOException {
        for (Path file : list(directory)) {
            String name = file.getFileName().toString();
            if (name.endsWith(UNFINISHED)
                    && GroupFileName.isValid(name.substring(0, name.length() - UNFINISHED.length()))) {
                Files.delete(file);
            }
        }
    }

    /** Returns the files of all groups. */
    List<Path> files() throws IOException {
        return list(directory).stream()
                .filter(file -> GroupFileName.isValid(file.getFileName().toString()))
                .toList();
    }

    private static List<Path> list(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
            stream.forEach(files::add);
        }
        return files;
    }

    /** Replaces the group's document. If this fails, the previous document is kept. */
    void write(GroupDocument document) throws IOException {
        Path file = file(document.groupId());
        Path unfinished = directory.resolve(file.getFileName() + UNFINISHED);
        try {
            Files.deleteIfExists(unfinished);
            try (FileChannel channel = openForWriting(unfinished, StandardOpenOption.CREATE_NEW)) {
                GroupDocumentJson.write(document, Channels.newOutputStream(channel));
                channel.force(true);
            }
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            deleteAfter(e, unfinished);
            throw e;
        }
        sync();
    }

    /** Opens a file for writing. Creates it if necessary, with access only for the owner. */
    private static FileChannel openForWriting(Path file, StandardOpenOption creation) throws IOException {
        return FileChannel.open(file, Set.of(creation, StandardOpenOption.WRITE), permissions(file, "rw-------"));
    }

    /** Returns the attribute for the permissions of a new file, if the file system supports POSIX permissions. */
    private static FileAttribute<?>[] permissions(Path file, String permissions) {
        boolean posix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
        return posix
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    private static void deleteAfter(IOException failure, Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /** Flushes the directory. Without this, a crash can undo a rename or a deletion. */
    private void sync() throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Reads the group's document. Returns empty if there is none or if it is damaged. A damaged file is set aside. */
    Optional<GroupDocument> read(String groupId, int versions) throws IOException {
        Path file = file(groupId);
        try {
            Optional<GroupDocument> document = GroupDocumentJson.read(content(file), versions);
            if (document.isPresent()) {
                requireName(file, document.get().groupId());
            }
            return document;
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (DamagedDocumentException e) {
            setAside(file, e);
            return Optional.empty();
        }
    }

    /**
     * Reads the summary of a file. Returns empty and logs a warning if the file cannot be read. A damaged file is set
     * aside.
     */
    Optional<GroupSummary> summary(Path file) {
        try {
            FileTime touched = Files.getLastModifiedTime(file);
            Optional<GroupSummary> summary = GroupDocumentJson.readSummary(content(file));
            if (summary.isEmpty()) {
                log.warn("{} was written by a newer Topoxy. Ignored it. The next push of its group replaces it.", file);
                return summary;
            }
            requireName(file, summary.get().groupId());
            return summary.map(known -> known.seen(touched.toInstant()));
        } catch (DamagedDocumentException e) {
            setAside(file, e);
        } catch (IOException | UncheckedIOException e) {
            hasUnreadable = true;
            log.warn("Cannot read {}. Topoxy will retry when the file is needed: {}", file, e.toString());
        }
        return Optional.empty();
    }

    /**
     * Returns whether an I/O error prevented reading the file of any group. The file may be readable when it is needed.
     */
    boolean hasUnreadable() {
        return hasUnreadable;
    }

    private static InputStream content(Path file) throws IOException, DamagedDocumentException {
        long bytes = Files.size(file);
        if (bytes > MAX_FILE_BYTES) {
            throw new DamagedDocumentException(bytes + " bytes exceed the maximum document size");
        }
        return Files.newInputStream(file);
    }

    private static void requireName(Path file, String groupId) throws DamagedDocumentException {
        if (!file.getFileName().toString().equals(GroupFileName.of(groupId))) {
            throw new DamagedDocumentException("the file name belongs to a different group");
        }
    }

    private void setAside(Path file, DamagedDocumentException damage) {
        Path aside = directory.resolve(file.getFileName() + DAMAGED);
        try {
            Files.move(file, aside, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            log.warn(
                    "{} is damaged ({}). Renamed it to {}. Topoxy will request the description of its group again.",
                    file,
                    damage.getMessage(),
                    aside.getFileName());
        } catch (IOException e) {
            log.warn("{} is damaged ({}) and cannot be renamed: {}", file, damage.getMessage(), e.toString());
        }
    }

    void remove(String groupId) throws IOException {
        if (Files.deleteIfExists(file(groupId))) {
            sync();
        }
    }

    /** Stores the time at which the group was last seen. A machine crash can undo this. */
    void touch(String groupId, Instant seen) throws IOException {
        Files.setLastModifiedTime(file(groupId), FileTime.from(seen));
    }

    private Path file(String groupId) {
        return directory.resolve(GroupFileName.of(groupId));
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }

    /** The lock of a directory. The operating system releases it when the process ends, even after a crash. */
    private static final class Lock implements AutoCloseable {

        private static final String FILE = ".lock";

        /**
         * Directories locked by this process. Opening and closing the lock file a second time would release the lock of
         * the process, so other stores of this process must not touch the file.
         */
        private static final Set<Path> LOCKED_HERE = ConcurrentHashMap.newKeySet();

        private final Path directory;
        private final FileChannel channel;

        private Lock(Path directory, FileChannel channel) {
            this.directory = directory;
            this.channel = channel;
        }

        /**
         * Locks an existing directory.
         *
         * @throws IOException if another store uses the directory, or if it is not writable
         */
        private static Lock acquire(Path directory) throws IOException {
            Path real = directory.toRealPath();
            if (!LOCKED_HERE.add(real)) {
                throw new IOException("is used by another cluster of this proxy: set a different one for each cluster");
            }
            try {
                return new Lock(real, lock(real.resolve(FILE)));
            } catch (IOException | RuntimeException e) {
                LOCKED_HERE.remove(real);
                throw e;
            }
        }

        private static FileChannel lock(Path file) throws IOException {
            FileChannel channel = openForWriting(file, StandardOpenOption.CREATE);
            try {
                if (channel.tryLock() == null) {
                    throw new IOException("is used by another process: stop it, or set a different directory");
                }
                return channel;
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
        }

        @Override
        public void close() throws IOException {
            channel.close();
            LOCKED_HERE.remove(directory);
        }
    }
}
