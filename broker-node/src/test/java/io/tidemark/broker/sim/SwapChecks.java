package io.tidemark.broker.sim;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.BatchReader;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.SealedSegment;
import io.tidemark.broker.storage.log.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;

/**
 * Checks that a segment stays readable after a swap has replaced its file, until the loop takes the new one (G1.51).
 * That time is so short that a client's fetch hardly ever falls into it.
 */
record SwapChecks(Simulation sim, Process process) {
    /** Returns these threads with a check after each task, if the schedule has {@link Setting#READS_IN_SWAPS}. */
    Executor after(Executor threads) {
        if (sim.plan().get(Setting.READS_IN_SWAPS) == 0) {
            return threads;
        }
        return task -> threads.execute(() -> {
            task.run();
            process.hosts().stream()
                    .filter(host -> host.replica() != null && !host.failed() && !host.paused())
                    .forEach(this::readReplacedSegments);
        });
    }

    private void readReplacedSegments(PartitionHost host) {
        Machine machine = process.machine();
        SealedLog log = host.log().sealed(host.highWatermark());
        for (SealedSegment segment : log.segments()) {
            ByteBuffer named = machine.file(machine.folder(host).resolve(Segment.fileName(segment.base())));
            if (named == null || named.limit() != segment.size()) {
                sim.checks()
                        .care
                        .seen
                        .add("a segment is read whose name leads to " + (named == null ? "no file" : "another file"));
                read(host, log, segment);
            }
        }
    }

    private void read(PartitionHost host, SealedLog log, SealedSegment segment) {
        try (BatchReader reader = log.read(segment)) {
            while (reader.nextOffset() < segment.end()) {
                reader.next();
            }
        } catch (IOException e) {
            String who = "broker " + process.id() + " " + host.name();
            sim.checks().breached(new Violation("G1.51", who + " cannot read a segment during its swap: " + e));
        }
    }
}
