package dev.topoxy.filters.description.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An exclusive file lock that keeps two {@code file} description stores from using the same directory. The operating
 * system releases the lock when the process ends, even after a crash.
 */
final class DirectoryLock implements AutoCloseable {

    static final String FILE = ".lock";

    /**
     * The directories that this process has locked. A second description store in this process must not even open the
     * lock file, because closing the file again would release the lock for the whole process.
     */
    private static final Set<Path> LOCKED_HERE = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final FileChannel channel;
    private final Optional<Object> fileKey;

    private DirectoryLock(Path directory) throws IOException {
        this.directory = directory;
        this.channel = DocumentDirectory.openForWriting(directory.resolve(FILE), StandardOpenOption.CREATE);
        try {
            if (channel.tryLock() == null) {
                throw new IOException("is used by another process: stop it, or set a different directory");
            }
            this.fileKey = fileKey(directory);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Locks an existing directory.
     *
     * @throws IOException if another description store uses the directory, or if the directory is not writable
     */
    static DirectoryLock acquire(Path directory) throws IOException {
        Path real = directory.toRealPath();
        if (!LOCKED_HERE.add(real)) {
            throw new IOException("is used by another cluster of this proxy: set a different one for each cluster");
        }
        try {
            return new DirectoryLock(real);
        } catch (IOException | RuntimeException e) {
            LOCKED_HERE.remove(real);
            throw e;
        }
    }

    private static Optional<Object> fileKey(Path directory) throws IOException {
        return Optional.ofNullable(Files.readAttributes(directory.resolve(FILE), BasicFileAttributes.class)
                .fileKey());
    }

    /** Returns false if the lock was released, or if its file was removed or replaced. */
    boolean isHeld() throws IOException {
        try {
            return channel.isOpen() && fileKey.equals(fileKey(directory));
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        if (channel.isOpen()) {
            channel.close();
            LOCKED_HERE.remove(directory);
        }
    }
}
