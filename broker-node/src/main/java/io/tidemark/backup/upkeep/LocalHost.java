package io.tidemark.backup.upkeep;

import io.tidemark.node.Threads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** The real machine as the {@link Host} of one command. */
public final class LocalHost implements Host, AutoCloseable {
    private static final int WORKERS = 8;

    private final ExecutorService workers = Executors.newFixedThreadPool(WORKERS, Threads.numberedDaemons("backup"));
    private final SecureRandom random = new SecureRandom();
    private final String processTable = processTable();
    private final String process =
            processTable + "." + randomName() + "." + ProcessHandle.current().pid();

    /**
     * Names the processes that this one can see by their ids: on Linux, those of its user in the same boot and
     * namespace. Elsewhere the name is random, so that no other process counts as ended.
     */
    private static String processTable() {
        UUID name;
        try {
            String table = Files.readString(Path.of("/proc/sys/kernel/random/boot_id"))
                    + Files.readSymbolicLink(Path.of("/proc/self/ns/pid"))
                    + System.getProperty("user.name");
            name = UUID.nameUUIDFromBytes(table.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            name = UUID.randomUUID();
        }
        return HexFormat.of().toHexDigits(name.getLeastSignificantBits());
    }

    @Override
    public long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void sleep(long ms) throws IOException {
        try {
            Thread.sleep(Math.max(0, ms));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    @Override
    public long random() {
        return random.nextLong();
    }

    @Override
    public String process() {
        return process;
    }

    /** A command holds one lock at a time, so a lock with its own name is left from a run that has failed. */
    @Override
    public boolean hasEnded(String holder) {
        return holder.equals(process)
                || (holder.matches(processTable + "\\.\\w+\\.\\d{1,10}")
                        && ProcessHandle.of(Long.parseLong(holder.substring(holder.lastIndexOf('.') + 1)))
                                .isEmpty());
    }

    @Override
    public void execute(Runnable task) {
        workers.execute(task);
    }

    @Override
    public void close() {
        workers.shutdownNow();
    }
}
