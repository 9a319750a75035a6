package io.tidemark.common.store;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.google.common.io.ByteSource;
import io.tidemark.common.store.StoreException.Kind;
import io.tidemark.node.MemoryBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * A store in a directory. A put writes a temporary file, syncs it, renames it and syncs the folder, so a crash leaves
 * the whole file or none (H2). Only the owner can read files and folders. The directory itself may be a symbolic link,
 * but a link below it is refused, because it could lead a write or a deletion elsewhere.
 */
final class DirectoryStore implements Store {
    /** Begins the name of a temporary file. No legal name has a tilde. */
    private static final String UNFINISHED = "~tidemark-";

    /** A put begins again if a deletion, perhaps in another process, removes its folder before it has a file there. */
    private static final int PUT_ATTEMPTS = 100;

    private final Path root;

    private DirectoryStore(Path root) {
        this.root = root;
    }

    static Store open(Path directory, boolean create) throws StoreException {
        DirectoryStore store = new DirectoryStore(directory.toAbsolutePath());
        try {
            if (create) {
                createFolder(store.root);
            }
            store.requireRoot();
            return store;
        } catch (IOException e) {
            if (create && e instanceof NoSuchFileException) {
                throw new StoreException(
                        Kind.NO_STORE,
                        "There is no directory " + store.root
                                + ", nor its parent. Check the path, mount its disk, or create it.",
                        e);
            }
            throw store.failure("open", "", e);
        }
    }

    @Override
    public String location() {
        return root.toString();
    }

    @Override
    public void put(String name, ByteBuffer content) throws StoreException {
        ByteBuffer bytes = content.slice();
        write(name, channel -> {
            int done = 0;
            while (done < bytes.limit()) {
                done += channel.write(chunk(bytes, done));
            }
        });
    }

    @Override
    public void put(String name, ByteSource content) throws StoreException {
        write(name, channel -> content.copyTo(Channels.newOutputStream(channel)));
    }

    private interface Content {
        void writeTo(FileChannel file) throws IOException;
    }

    private void write(String name, Content content) throws StoreException {
        for (int attempt = 1; ; attempt++) {
            try {
                replace(resolve(FileNames.file(name), true), content);
                return;
            } catch (IOException e) {
                if (!(e instanceof NoSuchFileException) || attempt == PUT_ATTEMPTS) {
                    throw failure("write", name, e);
                }
            }
        }
    }

    private void replace(Path file, Content content) throws IOException {
        Path unfinished = file.resolveSibling(UNFINISHED + UUID.randomUUID());
        try {
            write(unfinished, content);
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(unfinished);
        }
        syncFolderOf(file);
    }

    private static void write(Path file, Content content) throws IOException {
        try (FileChannel channel = FileChannel.open(
                file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode("rw-------"))) {
            content.writeTo(channel);
            channel.force(true);
        }
    }

    @Override
    public ByteBuffer get(String name, long position, int length) throws StoreException {
        return get(name, position, length, ByteBuffer::allocate);
    }

    @Override
    public ByteBuffer get(String name, long position, int length, IntFunction<ByteBuffer> buffers)
            throws StoreException {
        try (FileChannel channel = FileChannel.open(resolve(FileNames.file(name), false), NOFOLLOW_LINKS)) {
            ByteBuffer content = buffers.apply((int) Math.max(0, Math.min(length, channel.size() - position)));
            int done = 0;
            while (done < content.limit()) {
                int read = channel.read(chunk(content, done), position + done);
                if (read < 0) {
                    break;
                }
                done += read;
            }
            return content.limit(done);
        } catch (NoSuchFileException e) {
            throw StoreException.noFile(this, name);
        } catch (IOException e) {
            throw failure("read", name, e);
        }
    }

    private static ByteBuffer chunk(ByteBuffer content, int from) {
        return content.slice(from, Math.min(MemoryBudget.FILE_PIECE_BYTES, content.limit() - from));
    }

    @Override
    public List<Entry> list(String folder) throws StoreException {
        List<Entry> files = new ArrayList<>();
        list(folder, files::add);
        return files;
    }

    @Override
    public void list(String folder, Consumer<Entry> each) throws StoreException {
        visit(FileNames.folder(folder), file -> {
            if (FileNames.isLegal(file.name())) {
                each.accept(file);
            }
        });
    }

    private List<Entry> unfinishedBelow(String folder) throws StoreException {
        List<Entry> files = new ArrayList<>();
        visit(folder, file -> {
            if (isUnfinished(file)) {
                files.add(file);
            }
        });
        return files;
    }

    /** Includes files with illegal names, but enters no such folder: only root may read {@code lost+found}. */
    private void visit(String folder, Consumer<Entry> each) throws StoreException {
        try (DirectoryStream<Path> children = Files.newDirectoryStream(resolve(folder, false))) {
            for (Path child : children) {
                String name = folder + child.getFileName();
                BasicFileAttributes found = attributes(child);
                if (found != null && found.isRegularFile()) {
                    each.accept(new Entry(name, found.size()));
                } else if (found != null && FileNames.isLegal(name)) {
                    // This fails for a link. If it were left out, the caller would take its files for deleted.
                    visit(name + "/", each);
                }
            }
        } catch (NoSuchFileException e) {
            // A folder exists only while it has files.

        } catch (DirectoryIteratorException e) {
            throw failure("list", folder, e.getCause());
        } catch (IOException e) {
            throw failure("list", folder, e);
        }
    }

    @Override
    public void delete(String name) throws StoreException {
        remove(FileNames.file(name));
    }

    @Override
    public void discardUnfinished() throws StoreException {
        for (Entry file : unfinishedBelow("")) {
            remove(file.name());
        }
    }

    @Override
    public void discardAbandoned(String folder) throws StoreException {
        Instant yesterday = Instant.now().minus(Duration.ofDays(1));
        for (Entry file : unfinishedBelow(FileNames.folder(folder))) {
            try {
                if (Files.getLastModifiedTime(root.resolve(file.name()))
                        .toInstant()
                        .isBefore(yesterday)) {
                    remove(file.name());
                }
            } catch (IOException e) {
                // Its put has finished meanwhile, or this process may only read.
            }
        }
    }

    private static boolean isUnfinished(Entry file) {
        return file.name().startsWith(UNFINISHED, file.name().lastIndexOf('/') + 1);
    }

    /** Syncs each deletion, so that a power loss cannot undo one and keep a later one. */
    private void remove(String name) throws StoreException {
        try {
            Path file = resolve(name, false);
            if (Files.deleteIfExists(file)) {
                syncFolderOf(file);
                removeEmptyFolders(file.getParent());
            }
        } catch (IOException e) {
            throw failure("delete", name, e);
        }
    }

    /** Spares the folders at the top, which are few, except that of a check. The system refuses to remove one in which a put has begun. */
    private void removeEmptyFolders(Path deepest) {
        try {
            int spared = root.getNameCount() + (deepest.startsWith(root.resolve(CHECKS)) ? 0 : 1);
            for (Path folder = deepest; folder.getNameCount() > spared; folder = folder.getParent()) {
                Files.deleteIfExists(folder);
            }
        } catch (IOException e) {
            // The folder has other files, or is a mount point.
        }
    }

    /** If another deletion has removed the folder meanwhile, this makes that removal durable instead. */
    private void syncFolderOf(Path path) throws IOException {
        Path folder = path.getParent();
        try {
            sync(folder);
        } catch (NoSuchFileException e) {
            if (folder.equals(root)) {
                throw e;
            }
            syncFolderOf(folder);
        }
    }

    /** Returns the path of a checked name, and refuses links, pipes and devices on the way. */
    private Path resolve(String name, boolean createFolders) throws IOException {
        requireRoot();
        Path target = root.resolve(name);
        Path path = root;
        while (!path.equals(target)) {
            path = path.resolve(target.getName(path.getNameCount()));
            if (createFolders && !path.equals(target)) {
                createFolder(path);
            }
            BasicFileAttributes found = attributes(path);
            if (found != null && !found.isRegularFile() && !found.isDirectory()) {
                throw new StoreException(
                        Kind.INVALID,
                        path + " is a symbolic link or a special file, which could lead out of " + root
                                + ". Put the real file or folder in its place.");
            }
        }
        return target;
    }

    /** Runs before each call, so that a directory that has vanished is not taken for an empty one. */
    private void requireRoot() throws IOException {
        if (Files.notExists(root)
                || !Files.readAttributes(root, BasicFileAttributes.class).isDirectory()) {
            throw noDirectory();
        }
    }

    /** Returns null if nothing has that path. */
    private static BasicFileAttributes attributes(Path path) throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /** Holds a lock, so that no put returns before another thread has synced their new folder. */
    private static synchronized void createFolder(Path folder) throws IOException {
        try {
            Files.createDirectory(folder, mode("rwx------"));
            sync(folder.getParent());
        } catch (FileAlreadyExistsException e) {
            // The caller checks what it is.
        }
    }

    private static void sync(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder)) {
            channel.force(true);
        }
    }

    private static FileAttribute<?> mode(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }

    private StoreException noDirectory() {
        return new StoreException(
                Kind.NO_STORE, "There is no directory " + root + ". Check the path, and that its disk is mounted.");
    }

    /** Java reports most errors of the system only as text. */
    private StoreException failure(String verb, String name, IOException cause) {
        if (cause instanceof StoreException explained) {
            return explained;
        }
        String what = "Cannot " + verb + " " + root.resolve(name) + ": ";
        String reason = cause.toString();
        if (reason.contains("No space left") || reason.contains("uota exceeded")) {
            return new StoreException(
                    Kind.FULL,
                    what + "the disk is full, or its quota is used up. Free room there, or enlarge it.",
                    cause);
        }
        if (cause instanceof AccessDeniedException) {
            return new StoreException(
                    Kind.DENIED,
                    what + "permission is denied. Run as the owner of the directory and its files.",
                    cause);
        }
        if (reason.contains("Read-only file system")) {
            return new StoreException(Kind.DENIED, what + "the disk is read-only. Mount it for writing.", cause);
        }
        return Files.notExists(root)
                ? noDirectory()
                : new StoreException(Kind.UNAVAILABLE, what + reason + ". Check the path and its disk.", cause);
    }
}
