package io.tidemark.tool.backup.upkeep;

import io.tidemark.common.client.LocalEnvironment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.UUID;

/** The real machine as the {@link BackupHost} of one command. */
public final class LocalHost extends LocalEnvironment implements BackupHost {
    private final String processTable = processTable();
    private final String process =
            processTable + "." + randomName() + "." + ProcessHandle.current().pid();

    public LocalHost() {
        super("backup");
    }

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
}
