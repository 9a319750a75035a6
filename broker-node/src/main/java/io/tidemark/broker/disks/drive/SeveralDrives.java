package io.tidemark.broker.disks.drive;

import io.tidemark.broker.disks.drive.DriveLifecycle.Use;
import io.tidemark.broker.storage.directory.CopyAccounts;
import io.tidemark.broker.storage.io.DiskGuard;
import io.tidemark.node.DirectoryException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The {@link DataDrives} of a broker with several data directories. One that fails or hangs goes offline alone, also
 * during the start (D5, D6). So work runs on the threads of each drive, and the caller waits only until that drive fails.
 */
public final class SeveralDrives extends DataDrives {
    /** {@link #writeToAll} waits this long for a slow disk, if another one has the file. */
    private static final long SLOW_DISK_MS = 500;

    /** The latest write of {@link #writeToAll} to each drive, which the next one must follow. */
    private final Map<DataDrive, CompletableFuture<Void>> fileWrites = new HashMap<>();

    /** @param pools returns the threads of a directory, which no other may share */
    public SeveralDrives(DrivePorts ports, Function<Path, DataDrive.Pools> pools) {
        super(ports, drives(ports, pools));
    }

    private static List<DataDrive> drives(DrivePorts ports, Function<Path, DataDrive.Pools> pools) {
        CopyAccounts copies = new CopyAccounts();
        return ports.config().directories().stream()
                .map(path -> new DataDrive(
                        ports,
                        path,
                        pools.apply(path),
                        copies,
                        () -> new GuardedDirectory(ports, path, new DiskGuard(path))))
                .toList();
    }

    /**
     * Fails the drives in which a call hangs, and closes failed ones. Call this every {@link DriveLifecycle#WATCH_MS},
     * from before the opening until after the close, on a thread that never waits for a disk.
     */
    public void watch() {
        all().forEach(DataDrive::watch);
    }

    @Override
    void onEach(Function<DataDrive, Use<OpenDirectory>> step) throws IOException {
        for (CompletableFuture<Void> done :
                usable().stream().map(drive -> drive.step(step.apply(drive))).toList()) {
            if (done.handle((nothing, failure) -> failure).join() instanceof DirectoryException foreign) {
                throw foreign;
            }
        }
        requireOne();
    }

    private void requireOne() throws IOException {
        if (usable().isEmpty()) {
            throw new IOException(all().stream()
                    .map(drive -> drive.path() + ": " + drive.problem())
                    .collect(Collectors.joining("; ", "no data directory is left. ", "")));
        }
    }

    @Override
    public void writeToAll(FileWork write) throws IOException {
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        List<CompletableFuture<Void>> prompt = new ArrayList<>();
        CompletableFuture<Void> any = new CompletableFuture<>();
        for (DataDrive drive :
                all().stream().filter(one -> one.serving() != null).toList()) {
            CompletableFuture<Void> before = fileWrites.getOrDefault(drive, CompletableFuture.completedFuture(null));
            boolean late = !before.isDone();
            CompletableFuture<Void> done = before.thenCompose(nothing -> drive.step(use -> {
                        use.requireMounted();
                        use.gate.run(() -> write.in(drive.path()));
                    }))
                    .thenRun(() -> any.complete(null))
                    .exceptionally(failure -> null);
            fileWrites.put(drive, done);
            writes.add(done);
            if (!late) {
                prompt.add(done);
            }
        }
        CompletableFuture.anyOf(any, CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)))
                .join();
        CompletableFuture.allOf(prompt.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, SLOW_DISK_MS, TimeUnit.MILLISECONDS)
                .join();
        requireOne();
    }

    @Override
    public void lastWrite(String purpose, Use<OpenDirectory> work) {
        all().stream().map(drive -> drive.lastWrite(purpose, work)).toList().forEach(CompletableFuture::join);
    }
}
