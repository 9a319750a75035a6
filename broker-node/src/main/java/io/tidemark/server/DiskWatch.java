package io.tidemark.server;

import io.tidemark.broker.health.DiskPressure;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.node.DiskSpace;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks every second how much of the data disk is free (G2.7). While that is less than the reserve, retention runs
 * every few seconds instead of every few minutes. Called on one thread.
 */
final class DiskWatch {
    static final long LOOK_MS = 100;
    /** One in so many looks measures. While replicas are copied here all do, so that a copy notices other writers in time. */
    private static final int MEASURE_EVERY = 10;
    /** One in so many seconds begins a round of retention while the disk lacks room. */
    private static final int RETENTION_EVERY = 5;

    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);

    private final DiskRoom room;
    private final Path directory;
    private final DiskPressure pressure;
    private final Runnable retention;
    private long looks;
    private int looksWhileLow;

    DiskWatch(DiskRoom room, Path directory, DiskPressure pressure, Runnable retention) {
        this.room = room;
        this.directory = directory;
        this.pressure = pressure;
        this.retention = retention;
    }

    void look() throws IOException {
        boolean due = looks++ % MEASURE_EVERY == 0;
        if (!due && !room.isBeingFilled()) {
            return;
        }
        boolean before = room.low();
        room.measure(() -> DiskSpace.of(directory));
        if (room.low()) {
            if ((due || !before) && looksWhileLow++ % RETENTION_EVERY == 0) {
                retention.run();
            }
            if (!before) {
                pressure.warning(directory, room).ifPresent(LOG::warn);
            }
        } else if (before) {
            looksWhileLow = 0;
            LOG.info("the data disk has its reserve again: this broker accepts records from clients");
        }
    }
}
