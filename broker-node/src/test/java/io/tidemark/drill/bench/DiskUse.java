package io.tidemark.drill.bench;

import io.tidemark.drill.Servers;

/**
 * The use of the disks, counted outside the servers.
 *
 * @param syncs the mean of the brokers; NaN if they run without the {@link VolumeLibrary}
 * @param megabytes written to all real disks of the machine, by any process
 */
record DiskUse(double syncs, double megabytes) {
    private static final int FIRST_CONTROLLER = 101;

    /** Returns the totals so far. */
    static DiskUse of(Servers servers) {
        double syncs = servers.running().stream()
                .filter(node -> node < FIRST_CONTROLLER)
                .flatMap(node -> VolumeCounts.of(servers.pid(node)).stream())
                .mapToLong(VolumeCounts::syncs)
                .average()
                .orElse(Double.NaN);
        return new DiskUse(syncs, KernelCounts.megabytesWritten());
    }

    DiskUse perSecondSince(DiskUse before, double seconds) {
        return new DiskUse((syncs - before.syncs) / seconds, (megabytes - before.megabytes) / seconds);
    }
}
