package io.tidemark.broker.disks.drive;

import io.tidemark.broker.disks.drive.DriveLifecycle.Use;
import io.tidemark.broker.storage.directory.BrokenMoves;
import io.tidemark.broker.storage.directory.SpareFolder;
import io.tidemark.node.DirectoryException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * All data directories of a broker, for the work that concerns each of them: the recovery at the start, and the writes
 * of the shutdown. The broker chooses {@link OneDrive} or {@link SeveralDrives} once, so no other class of this package
 * asks how many directories there are.
 */
public abstract sealed class DataDrives permits OneDrive, SeveralDrives {
    /** Blocking work on a file at the top of a data directory. */
    public interface FileWork {
        void in(Path directory) throws IOException;
    }

    final DrivePorts ports;

    private final List<DataDrive> all;

    DataDrives(DrivePorts ports, List<DataDrive> all) {
        this.ports = ports;
        this.all = all;
    }

    /** Returns the drives in the order of {@code log.dirs}, also the offline ones. */
    public List<DataDrive> all() {
        return all;
    }

    List<DataDrive> usable() {
        return all.stream().filter(DataDrive::usable).toList();
    }

    /**
     * Blocking: locks all directories, recovers their logs, and brings them online.
     *
     * @param read runs for each recovered directory before it is online, on any thread
     */
    public void open(OpenDirectory.Progress progress, FileWork read) throws IOException {
        List<SpareFolder> spare = new CopyOnWriteArrayList<>();
        onEach(drive -> use -> spare.addAll(drive.attach(use)));
        Map<String, Path> ids = new HashMap<>();
        for (DataDrive drive : usable()) {
            Path other = ids.put(drive.open().id(), drive.path());
            if (other != null) {
                throw new DirectoryException(other + " and " + drive.path()
                        + " have the same directory.id; is one a copy? Take it out of log.dirs");
            }
        }
        onEach(drive -> use -> {
            drive.recover(use, new BrokenMoves(List.copyOf(spare), false), progress);
            use.gate.run(() -> read.in(drive.path()));
            drive.serve(use);
        });
    }

    /** True if {@link #open} has compared the broker's protections with those that some directory had noted. */
    public boolean haveNotedProtections() {
        return usable().stream().anyMatch(drive -> drive.open().hasNotedProtections);
    }

    /** Blocking: stores the id of this process in each directory, before the broker asks to register. */
    public void registering(String incarnationId) throws IOException {
        onEach(drive -> use -> use.registering(incarnationId));
    }

    /** Blocking: stores the broker epoch in each directory, after the controllers have accepted the registration. */
    public void judged(long brokerEpoch) throws IOException {
        onEach(drive -> use -> use.judged(brokerEpoch));
    }

    /** Blocking: runs a step on all usable drives at once. Throws IOException if none is left. */
    abstract void onEach(Function<DataDrive, Use<OpenDirectory>> step) throws IOException;

    /**
     * Blocking: writes a file to every online directory, because any may be the only one that the next start can read.
     * Throws IOException if none is left. One call at a time.
     */
    public abstract void writeToAll(FileWork write) throws IOException;

    /**
     * Blocking: runs a write of the shutdown on all online drives at once, and waits for those that do not fail.
     *
     * @param purpose completes a sentence that begins with "cannot"
     */
    public abstract void lastWrite(String purpose, Use<OpenDirectory> work) throws IOException;
}
