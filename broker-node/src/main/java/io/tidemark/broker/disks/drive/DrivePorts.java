package io.tidemark.broker.disks.drive;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.journal.JournalSettings;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.config.DiskConfig;
import io.tidemark.config.ProtectionConfig;
import io.tidemark.config.SecurityConfig;
import io.tidemark.node.NodeDirectory;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The drives' access to the rest of the broker.
 *
 * @param logs the settings with which logs are recovered, before those of their topics are known
 * @param journal the settings of each directory's journal
 * @param reserveBytes the configured free space of each disk; see {@code DiskRoom}
 * @param node the directory that the process has locked before the broker's start
 * @param sharesNode true if a controller in this process has its log in {@code node}, which must then stay locked
 * @param timedDisk returns a real disk that reports the duration of its writes and syncs
 * @param epoch returns the broker epoch, -1 before the registration
 * @param stopping true once a stop has begun
 * @param fatal receives the reason when the broker cannot continue, and ends the process
 */
public record DrivePorts(
        int brokerId,
        DiskConfig config,
        LogSettings logs,
        JournalSettings journal,
        long reserveBytes,
        SecurityConfig security,
        ProtectionConfig protections,
        NodeDirectory node,
        boolean sharesNode,
        Supplier<Disk> timedDisk,
        LongSupplier epoch,
        BooleanSupplier stopping,
        Consumer<String> fatal) {}
