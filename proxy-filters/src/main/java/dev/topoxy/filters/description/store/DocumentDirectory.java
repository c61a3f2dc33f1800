package dev.topoxy.filters.description.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of the {@code file} description store. Each group has one JSON file, called its document, with the
 * group's topology descriptions. Only one description store at a time can open the directory.
 *
 * <p>Writes are atomic, and the file is on disk when a write returns. Calls for different groups may run concurrently,
 * but calls for the same group must not. Methods block, unless they say otherwise.
 */
final class DocumentDirectory implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(DocumentDirectory.class);

    /**
     * Maximum size of a file that is read. The files that Topoxy writes are much smaller, see {@link HistoryLimits}.
     */
    private static final long MAX_FILE_BYTES = 64 << 20;

    /** The file that names the cluster whose descriptions the directory has. */
    static final String CLUSTER_ID = ".cluster-id";

    private static final String UNFINISHED = ".tmp";
    private static final String DAMAGED = ".damaged";
    private static final String WRITE_TEST = ".write-test";

    private final Path directory;
    private DirectoryLock lock;
    private boolean closed;

    /** The cluster id that is known to be on the disk. */
    private @Nullable String recordedClusterId;

    private volatile @Nullable String clusterId;
    private volatile boolean hasUnreadable;

    private DocumentDirectory(Path directory, DirectoryLock lock) {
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
        DirectoryLock lock = createAndLock(directory);
        try {
            removeUnfinished(directory);
            return new DocumentDirectory(directory, lock);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private static DirectoryLock createAndLock(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, permissions(directory, "rwx------"));
        }
        return DirectoryLock.acquire(directory);
    }

    /**
     * Checks that a directory can be opened, without creating or locking it.
     *
     * @throws IOException if the directory cannot be created or written
     */
    static void checkWritable(Path path) throws IOException {
        Path directory = path.toAbsolutePath().normalize();
        Path lock = directory.resolve(DirectoryLock.FILE);
        if (Files.exists(lock) && !Files.isWritable(lock)) {
            throw new AccessDeniedException(lock.toString());
        }
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw new FileAlreadyExistsException(directory.toString());
        }
        Path existing = directory;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        // Create a real file, because the permission bits do not show whether root can write here.
        Files.delete(Files.createTempFile(existing, ".topoxy-check", null));
    }

    Path path() {
        return directory;
    }

    /**
     * Assigns the directory to a cluster. Does not block, and needs no free space: the id is recorded ahead of the next
     * write, so a full disk does not hide what is stored.
     */
    void assign(String id) {
        clusterId = id;
    }

    /** Records the {@linkplain #assign assigned} cluster id, if the disk does not have it yet. */
    synchronized void recordClusterId() throws IOException {
        String id = clusterId;
        if (closed || id == null || id.equals(recordedClusterId)) {
            return;
        }
        if (!readText(directory.resolve(CLUSTER_ID)).equals(id)) {
            replace(directory.resolve(CLUSTER_ID), out -> out.write((id + "\n").getBytes(StandardCharsets.UTF_8)));
        }
        recordedClusterId = id;
    }

    /** Returns the text of a small file, or an empty string if the file does not exist. */
    static String readText(Path file) throws IOException {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    /** Makes sure that new data goes to a directory that is locked, and that no other cluster can take for its own. */
    void prepareWrite() throws IOException {
        restore();
        recordClusterId();
    }

    /** Creates and locks the directory again if it was removed. */
    synchronized void restore() throws IOException {
        if (!closed && !lock.isHeld()) {
            lock.close();
            lock = createAndLock(directory);
            recordedClusterId = null;
            log.warn(
                    "{} was removed or replaced. Created it again. Topoxy will request missing topology descriptions"
                            + " from running applications.",
                    directory);
        }
    }

    /** Returns the last time at which a file was added, replaced or removed. */
    FileTime lastChange() throws IOException {
        return Files.getLastModifiedTime(directory);
    }

    private static void removeUnfinished(Path directory) throws IOException {
        for (Path file : list(directory, "*")) {
            String name = file.getFileName().toString();
            if (name.endsWith(UNFINISHED)
                    && GroupFileName.isValid(name.substring(0, name.length() - UNFINISHED.length()))) {
                Files.delete(file);
            }
        }
    }

    /** Returns the files of all groups. */
    List<Path> files() throws IOException {
        return list(directory, "*").stream()
                .filter(file -> GroupFileName.isValid(file.getFileName().toString()))
                .toList();
    }

    static List<Path> list(Path directory, String glob) throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory, glob)) {
            stream.forEach(files::add);
        }
        return files;
    }

    /** Replaces the group's document. If this fails, the previous document is kept. */
    void write(GroupDocument document) throws IOException {
        prepareWrite();
        replace(file(document.groupId()), out -> GroupDocumentJson.write(document, out));
    }

    private void replace(Path file, Content content) throws IOException {
        Path unfinished = directory.resolve(file.getFileName() + UNFINISHED);
        try {
            Files.deleteIfExists(unfinished);
            try (FileChannel channel = openForWriting(unfinished, StandardOpenOption.CREATE_NEW)) {
                content.writeTo(Channels.newOutputStream(channel));
                channel.force(true);
            }
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            deleteAfter(e, unfinished);
            throw e;
        }
        sync();
    }

    /** Writes a file of at least this size, and deletes it. */
    void testWrite(long bytes) throws IOException {
        recordClusterId();
        Path file = directory.resolve(WRITE_TEST);
        try (FileChannel channel = openForWriting(file, StandardOpenOption.CREATE)) {
            ByteBuffer block = ByteBuffer.allocate(1024);
            while (channel.position() <= bytes) {
                channel.write(block.clear());
            }
            channel.force(true);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /** Opens a file for writing. Creates it if necessary, with access only for the owner. */
    static FileChannel openForWriting(Path file, StandardOpenOption creation) throws IOException {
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

    /**
     * Reads the group's document. Returns empty if the file is missing or damaged. A damaged file is renamed with the
     * suffix {@code .damaged}.
     *
     * @throws DescriptionStoreException if the document has a newer format
     */
    Optional<GroupDocument> read(String groupId, int versions) throws IOException {
        Path file = file(groupId);
        try {
            GroupDocument document =
                    GroupDocumentJson.read(content(file), versions).orElseThrow(() -> newerFormat(file));
            requireName(file, document.groupId());
            return Optional.of(document);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (DamagedDocumentException e) {
            setAside(file, e);
            return Optional.empty();
        }
    }

    private static DescriptionStoreException newerFormat(Path file) {
        return new DescriptionStoreException("File " + file.getFileName() + " of the description store was written by"
                + " a newer version of Topoxy. It is kept"
                + " unchanged, so its group cannot store"
                + " descriptions. Upgrade this proxy, or"
                + " move the file away.");
    }

    /**
     * Reads the ids and times in a group's file, without the descriptions. Returns empty and logs a warning if the file
     * cannot be read. A damaged file is renamed with the suffix {@code .damaged}.
     */
    Optional<GroupSummary> summary(Path file) {
        try {
            return readSummary(file);
        } catch (DescriptionStoreException e) {
            log.warn("{}: {}", directory, e.getMessage());
        } catch (IOException | UncheckedIOException e) {
            log.warn("Cannot read {}. Topoxy will retry when the file is needed: {}", file, e.toString());
        }
        hasUnreadable = true;
        return Optional.empty();
    }

    private Optional<GroupSummary> readSummary(Path file) throws IOException {
        try {
            FileTime touched = Files.getLastModifiedTime(file);
            GroupSummary summary = GroupDocumentJson.readSummary(content(file)).orElseThrow(() -> newerFormat(file));
            requireName(file, summary.groupId());
            return Optional.of(summary.seen(touched.toInstant()));
        } catch (DamagedDocumentException e) {
            setAside(file, e);
            return Optional.empty();
        }
    }

    /**
     * Returns whether {@code summary} has skipped a file because of a newer format or an I/O error. Such a file may
     * turn out to be readable when its group is needed.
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

    /** Renames a damaged file, without overwriting a damaged file that was renamed earlier. */
    private void setAside(Path file, DamagedDocumentException damage) throws IOException {
        Path aside = directory.resolve(file.getFileName() + DAMAGED);
        for (int number = 2; Files.exists(aside, LinkOption.NOFOLLOW_LINKS); number++) {
            aside = directory.resolve(file.getFileName() + "." + number + DAMAGED);
        }
        Files.move(file, aside);
        log.warn(
                "{} is damaged ({}). Renamed it to {}. Topoxy will request the description of its group again.",
                file,
                damage.getMessage(),
                aside.getFileName());
    }

    /** Removes the group's document. A document that cannot be read is not removed. */
    void remove(String groupId) throws IOException {
        if (read(groupId, 1).isPresent() && Files.deleteIfExists(file(groupId))) {
            sync();
        }
    }

    /**
     * Stores the time at which the group was last seen, as the modification time of its file. The change is not
     * flushed, so a machine crash can undo it.
     */
    void touch(String groupId, Instant seen) throws IOException {
        Files.setLastModifiedTime(file(groupId), FileTime.from(seen));
    }

    private Path file(String groupId) {
        return directory.resolve(GroupFileName.of(groupId));
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        lock.close();
    }

    @FunctionalInterface
    private interface Content {
        void writeTo(OutputStream out) throws IOException;
    }
}
