package io.tidemark.broker.scenario;

import io.tidemark.broker.storage.directory.LogOnDisk;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** Holds what remains of a broker when its process ends: the disk, the index, and the kernel's boot. */
final class Machine {
    static final Path ROOT = Path.of("/data");

    final int id;
    private final SimDisk disk = new SimDisk(new LosesAll());
    private final MemoryOffsetIndex index = new MemoryOffsetIndex();
    private int boots = 1;
    private int starts;
    /** Puts the copy of the disk back; null if none was taken. */
    private Runnable copy;

    private BrokerProcess process;

    Machine(int id) {
        this.id = id;
        disk.createDirectory(ROOT);
    }

    SimDisk disk() {
        return disk;
    }

    MemoryOffsetIndex index() {
        return index;
    }

    String bootEvidence() {
        return bootEvidence(id, boots);
    }

    static String bootEvidence(int id, int boots) {
        return "machine " + id + " boot " + boots;
    }

    static String incarnation(int id, int starts) {
        return "incarnation-" + id + "-" + starts;
    }

    boolean up() {
        return process != null;
    }

    boolean neverStarted() {
        return starts == 0;
    }

    /** The running process; throws if the broker is down. */
    BrokerProcess process() {
        if (process == null) {
            throw new ScenarioException("broker " + id + " is down");
        }
        return process;
    }

    BrokerProcess start(Cluster cluster) throws IOException {
        if (process != null) {
            throw new ScenarioException("broker " + id + " runs");
        }
        process = new BrokerProcess(cluster, this, incarnation(id, ++starts));
        return process;
    }

    void stop() throws IOException {
        process().close();
        process = null;
    }

    void crash() throws IOException {
        process().abandon();
        process = null;
        index.crash();
    }

    void losePower() throws IOException {
        if (process != null) {
            crash();
        }
        boots++;
        disk.losePower();
    }

    /** Takes a snapshot of the disk, whether the broker runs or not. */
    void copy() {
        Runnable files = disk.copy();
        Runnable entries = index.copy();
        copy = () -> {
            files.run();
            entries.run();
        };
    }

    void restore() {
        checkDown();
        if (copy == null) {
            throw new ScenarioException("the disk of broker " + id + " was not copied");
        }
        copy.run();
    }

    void put(LogName name, PartitionId partition, List<ByteBuffer> batches, long highWatermark) throws IOException {
        checkDown();
        LogOnDisk.put(disk, index, ROOT, name, partition, batches, highWatermark);
    }

    void epochs(LogName name, EpochHistory history) throws IOException {
        checkDown();
        LogOnDisk.epochs(disk, ROOT, name, history);
    }

    private void checkDown() {
        if (process != null) {
            throw new ScenarioException("broker " + id + " runs: its disk is its own");
        }
    }
}
