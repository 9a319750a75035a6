package io.tidemark.broker.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.broker.storage.directory.SyncNotes;
import io.tidemark.broker.storage.io.Boot;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.node.DirectoryIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Random;

/** One disk of a simulated machine. It can die, hang, come back without its unsynced data, or be replaced. */
final class Volume implements SimDisk.Faults {
    final Path root;
    /** Null unless the disks of this seed fill up. */
    final Fill fill;

    SimDisk disk;
    MemoryOffsetIndex index = new MemoryOffsetIndex();
    /** Null while it is not formatted. */
    String id;

    boolean dead;
    boolean hangs;
    /** It dies at this operation from now; 0 for never. */
    int diesAfter;
    /** Runs once, between the two renames of a move to this disk; null for nothing. */
    Runnable beforeArrival;
    /** Bytes of the disk that other files take. */
    long ballast;

    private final Machine machine;
    /** Holds the notes of syncs, whose writes do not count as operations that faults can hit. */
    private final SimDisk notes = new SimDisk(new Random(0));

    private final Random random;
    private int mounts;

    Volume(Machine machine, Path root, Random random) {
        this.machine = machine;
        this.root = root;
        this.random = random;
        this.fill = machine.sim().fillsDisks() ? new Fill(machine, this, random) : null;
        blank();
        format();
    }

    private void blank() {
        disk = new SimDisk(random);
        disk.createDirectory(root);
        try {
            disk.replace(root.resolve(DirectoryIdentity.FILE), "tidemark.format.version=1\n".getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        disk.faults(this);
        if (machine.sim().unsetTimes() != null) {
            disk.clock(machine::wallMs);
        }
    }

    void format() {
        id = "directory-" + machine.id() + root + "-" + mounts;
    }

    Boot boot() {
        return new Boot(machine.boot().mount() + (mounts == 0 ? "" : " mount " + mounts), "");
    }

    /** Returns the disk for a directory that is opened. */
    Disk watched() throws IOException {
        return new SyncNotes(notes, root, boot()).watch(disk);
    }

    /** Called before the directory is opened. Returns true if a sync has failed, whose pages may be evicted by now. */
    boolean afterFailedSync() {
        boolean failed = disk.takeFailedSync();
        if (failed) {
            machine.journal.harmed();
        }
        if (failed && random.nextInt(3) == 0) {
            disk.evict();
        }
        return failed;
    }

    void mountAgain(boolean replaced) {
        mounts++;
        machine.journal.harmed();
        dead = false;
        hangs = false;
        diesAfter = 0;
        if (replaced) {
            blank();
            index = new MemoryOffsetIndex();
            id = null;
        } else {
            disk.takeFailedSync();
            disk.losePower();
            index.crash();
        }
    }

    boolean broken() {
        return dead || hangs || id == null;
    }

    @Override
    public void before(SimDisk.Operation operation, Path path, int bytes) throws IOException {
        if (beforeArrival != null
                && operation == SimDisk.Operation.RENAME
                && path.toString().endsWith("-future")) {
            Runnable once = beforeArrival;
            beforeArrival = null;
            once.run();
        }
        try {
            machine.trouble().before(operation, path, bytes);
            beforeDirectory(path);
            if (fill != null && operation == SimDisk.Operation.WRITE) {
                fill.beforeWrite(path, bytes);
            }
        } catch (IOException e) {
            if (operation == SimDisk.Operation.WRITE) {
                machine.refusesWrite(path);
            }
            throw e;
        }
    }

    @Override
    public void beforeDirectory(Path directory) throws IOException {
        dead |= diesAfter > 0 && --diesAfter == 0;
        if (dead) {
            throw new IOException("input/output error");
        }
    }
}
