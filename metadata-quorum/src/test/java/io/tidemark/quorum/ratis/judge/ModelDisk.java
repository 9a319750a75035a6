package io.tidemark.quorum.ratis.judge;

import io.tidemark.quorum.ratis.judge.Inode.Content;
import io.tidemark.quorum.ratis.judge.Inode.Folder;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The disk of one process of a controller. The files are real, and a model beside them knows what is synced. The disk
 * can stall, fill up or fail, and can end its process at any file operation. From then on the model stays as it is, and
 * the next process gets a directory that is made from it. Thread-safe.
 */
final class ModelDisk {
    private static final List<ModelDisk> MOUNTED = new CopyOnWriteArrayList<>();

    enum Health {
        HEALTHY,
        /** No sync returns. */
        STALLED,
        /** No sync of a log file returns. */
        LAGGING,
        /** No file grows. */
        FULL,
        /** Every third operation fails. */
        FAILING;

        boolean blocks() {
            return this == STALLED || this == LAGGING;
        }
    }

    interface Operation {
        void run() throws IOException;
    }

    interface Opening {
        FileChannel open() throws IOException;
    }

    private final String root;
    private final Folder top;
    private final Random random;
    private final Consumer<String> crash;
    private Health health = Health.HEALTHY;
    private boolean hasFailed;
    private boolean frozen;

    /** Operations until the crash; negative if none is planned. */
    private int countdown = -1;

    /**
     * Creates the directory with the files of {@code top}.
     *
     * @param crash receives the operation that ends the process
     */
    ModelDisk(Path root, Folder top, Random random, Consumer<String> crash) throws IOException {
        this.root = root + File.separator;
        this.top = top;
        this.random = random;
        this.crash = crash;
        create(root, top);
        MOUNTED.add(this);
    }

    private static void create(Path path, Inode inode) throws IOException {
        if (inode instanceof Folder folder) {
            Files.createDirectories(path);
            for (Map.Entry<String, Inode> entry : folder.names().entrySet()) {
                create(path.resolve(entry.getKey()), entry.getValue());
            }
        } else {
            Files.write(path, ((Content) inode).bytes());
        }
    }

    /** Lets every file and folder fall back to a drawn state. No process may have them. */
    static void losePower(Folder top, Random random) {
        losePower(top, random, new HashSet<>());
    }

    private static void losePower(Inode inode, Random random, Set<Inode> done) {
        if (done.add(inode)) {
            inode.losePower(random);
            if (inode instanceof Folder folder) {
                folder.names().replaceAll((name, child) -> {
                    boolean seen = done.contains(child);
                    losePower(child, random, done);
                    return seen ? copy(child) : child;
                });
                folder.sync();
            }
        }
    }

    /** An inode that has two names after a loss of power becomes two, as in the directory that is made from them. */
    private static Inode copy(Inode inode) {
        Inode copy = inode instanceof Folder ? new Folder() : new Content();
        if (inode instanceof Content content) {
            ((Content) copy).write(0, content.bytes(), content.bytes().length);
        } else {
            ((Folder) inode)
                    .names()
                    .forEach((name, child) -> ((Folder) copy).names().put(name, copy(child)));
        }
        copy.sync();
        return copy;
    }

    /** Returns null for a path outside of all disks. */
    static ModelDisk of(Path path) {
        String name = path + File.separator;
        for (ModelDisk disk : MOUNTED) {
            if (name.startsWith(disk.root)) {
                return disk;
            }
        }
        return null;
    }

    synchronized void set(Health now) {
        health = now;
        notifyAll();
    }

    synchronized Health health() {
        return health;
    }

    /** True if an operation has failed, which allows the controller to end. */
    synchronized boolean hasFailed() {
        return hasFailed;
    }

    synchronized void crashAfter(int operations) {
        countdown = operations;
    }

    /** Stops the model: what the dying process does from now on reaches only its old directory. */
    synchronized void freeze() {
        frozen = true;
        MOUNTED.remove(this);
        set(Health.HEALTHY);
    }

    /** Creates a folder ({@code from} is null), deletes ({@code to} is null), renames or links. */
    static void change(String verb, Path from, Path to, Operation real) throws IOException {
        ModelDisk disk = of(to == null ? from : to);
        if (disk == null) {
            real.run();
        } else {
            disk.changeNames(verb, from, to, real);
        }
    }

    private synchronized void changeNames(String verb, Path from, Path to, Operation real) throws IOException {
        // Callers create folders that exist and delete files that do not, which changes nothing.
        boolean changes = from == null ? find(to) == null : find(from) != null;
        if (!changes || !begin(verb + " " + (from == null ? to : from).getFileName(), from == null)) {
            real.run();
            return;
        }
        real.run();
        Inode inode = from == null ? new Folder() : find(from);
        Folder source = from == null || verb.equals("links") ? null : (Folder) find(from.getParent());
        Folder target = to == null ? null : (Folder) find(to.getParent());
        if (source != null) {
            source.names().remove(from.getFileName().toString());
        }
        if (target != null) {
            target.names().put(to.getFileName().toString(), inode);
            target.changed();
        }
        if (source != null && source != target) {
            if (target != null) {
                source.movedAway(from.getFileName().toString(), inode, target);
            }
            source.changed();
        }
    }

    synchronized FileChannel open(Path path, Set<? extends OpenOption> options, Opening real) throws IOException {
        String name = path.getFileName().toString();
        Inode inode = find(path);
        boolean creates = inode == null
                && (options.contains(StandardOpenOption.CREATE) || options.contains(StandardOpenOption.CREATE_NEW));
        boolean empties = inode != null && options.contains(StandardOpenOption.TRUNCATE_EXISTING);
        if (creates || empties) {
            begin("creates " + name, false);
        }
        FileChannel channel = real.open();
        if (frozen) {
            return channel;
        }
        if (creates) {
            inode = new Content();
            Folder folder = (Folder) find(path.getParent());
            folder.names().put(name, inode);
            folder.changed();
        } else if (empties) {
            ((Content) inode).truncate(0);
        }
        return inode == null ? channel : new WatchedChannel(channel, this, inode, name);
    }

    synchronized void write(Content file, String name, int at, byte[] bytes, Operation real) throws IOException {
        if (countdown == 0 && !frozen) {
            // A process that is killed in a write leaves a part of it in the page cache.
            int end = (at + random.nextInt(bytes.length + 1)) / Content.SECTOR * Content.SECTOR;
            file.write(at, bytes, Math.max(0, end - at));
        }
        boolean counts = begin("writes to " + name, at + bytes.length > file.bytes().length);
        real.run();
        if (counts) {
            file.write(at, bytes, bytes.length);
        }
    }

    synchronized void truncate(Content file, String name, int size, Operation real) throws IOException {
        boolean counts = begin("truncates " + name, false);
        real.run();
        if (counts) {
            file.truncate(size);
        }
    }

    synchronized void sync(Inode inode, String name) throws IOException {
        boolean interrupted = false;
        while (health == Health.STALLED || health == Health.LAGGING && name.startsWith("log_")) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        try {
            if (begin("syncs " + name, false)) {
                inode.sync();
            }
        } catch (IOException e) {
            if (inode instanceof Content file) {
                file.failSync();
            }
            throw e;
        }
    }

    /** Returns false if the process has ended, and throws if the operation fails. */
    private boolean begin(String operation, boolean needsSpace) throws IOException {
        if (!frozen && countdown-- == 0) {
            freeze();
            crash.accept(operation);
        }
        if (health == Health.FULL && needsSpace || health == Health.FAILING && random.nextInt(3) == 0) {
            hasFailed = true;
            throw new IOException(health == Health.FULL ? "No space left on device" : "Input/output error");
        }
        return !frozen;
    }

    /** Returns null if the model has nothing at that path. */
    private Inode find(Path path) {
        Inode inode = frozen ? null : top;
        for (String name : (path + File.separator).substring(root.length()).split(File.separator, -1)) {
            if (!name.isEmpty()) {
                inode = inode instanceof Folder folder ? folder.names().get(name) : null;
            }
        }
        return inode;
    }

    /** Deletes the last file with such a name outside of the history, for good. Returns its name, or null. */
    static String lose(Folder folder, String pattern) {
        String lost = null;
        for (Map.Entry<String, Inode> entry : new ArrayList<>(folder.names().entrySet())) {
            if (entry.getValue() instanceof Folder inner && entry.getKey().matches("quorum|current|sm|[-0-9a-f]{36}")) {
                String found = lose(inner, pattern);
                if (found != null) {
                    return found;
                }
            } else if (entry.getKey().matches(pattern)) {
                lost = entry.getKey();
            }
        }
        if (lost != null) {
            folder.names().remove(lost);
            folder.sync();
        }
        return lost;
    }
}
