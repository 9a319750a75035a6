package io.tidemark.broker.sim;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.tidemark.broker.core.mirror.CopyLimits;
import io.tidemark.broker.core.mirror.driver.SourceCluster;
import io.tidemark.common.client.TopicLayout;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Mirror;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/**
 * The mirrors of one simulation: has the two clusters and the network between them, creates and changes the mirrored
 * topics, and runs their clients. The {@link MirrorOperator} gives the commands, and {@link MirrorChecks} judges.
 */
final class MirrorWork {
    static final String PLAIN = "m-log";
    static final String COMPACTED = "m-keys";
    /** This topic is deleted and created again. */
    static final String CHANGING = "m-temp";

    static final List<String> TOPICS = List.of(PLAIN, COMPACTED, CHANGING);
    static final String GROUP = "mirrored";

    /** Counts the situations that the seed has reached. */
    final Multiset<String> seen = TreeMultiset.create();

    final Simulation first;
    final MirrorChecks checks = new MirrorChecks(this);
    /** Leads from a broker of either cluster, or from the tool, to a broker of the other one. */
    final Network network;

    final long tombstonesMs;
    final CopyLimits limits;
    /** The cluster whose broker runs at this moment, and may log an error. */
    Simulation running;
    /** Twins change these roles when a rejoin has ended. */
    Side source;

    TidemarkSide copy;
    /** True while no client tries the copy, so that a switch can be undone. */
    boolean copyIsSpared;

    private final Chance chance;
    private final int segmentBytes;
    private final List<ToolProcess> processes = new ArrayList<>();
    private final List<MirrorWriter> writers = new ArrayList<>();
    private MirrorOperator operator;
    private int values;

    MirrorWork(Simulation first, Chance chance) {
        this.first = first;
        this.running = first;
        this.chance = chance;
        this.network = new Network(chance.fork(), (from, to) -> 0);
        // A copy that is late for its tombstones needs a rewind, and a rewind is an unclean election.
        this.tombstonesMs = first.strict() ? 600_000 : chance.of(List.of(2_500, 4_000, 60_000));
        this.segmentBytes = chance.between(3, 16) << 7;
        this.limits = new CopyLimits(1_500, 1_000, chance.oneIn(2) ? 500 : 1 << 20);
    }

    /** True for a mirrored topic, also after a rewind has renamed it. */
    static boolean covers(String topic) {
        return topic.startsWith("m-");
    }

    void saw(String situation, Object... details) {
        seen.add(situation);
        first.trace().note(situation, details);
    }

    void begin() {
        copy = new TidemarkSide(first);
        source = first.clusters().size() == 1
                ? new KafkaModel(this, chance.fork())
                : new TidemarkSide(first.clusters().get(1));
        source.create(PLAIN, 1);
        source.create(COMPACTED, 1);
        for (Simulation cluster : first.clusters()) {
            writers.add(new MirrorWriter(cluster, false, chance.fork()));
            if (cluster.transactions() != null) {
                writers.add(new MirrorWriter(cluster, true, chance.fork()));
            }
        }
        writers.forEach(MirrorWriter::next);
        operator = new MirrorOperator(this, chance.fork());
        commitLater();
        disturbLater();
    }

    MirrorOperator operator() {
        return operator;
    }

    /** Returns why the mirrors are not at rest; null if they are. */
    String unfinished() {
        return operator.unfinished();
    }

    boolean writing() {
        return first.queue().now() < first.calmFrom() - 2_000_000;
    }

    boolean writersIdle() {
        return writers.stream().allMatch(MirrorWriter::idle);
    }

    /** Starts blocking code, whose thread {@link #end} ends. */
    ToolProcess start(ToolProcess.Command command, java.util.function.Consumer<IOException> then) {
        ToolProcess process = new ToolProcess(first, command, then);
        processes.add(process);
        return process;
    }

    void end() {
        processes.forEach(ToolProcess::kill);
    }

    Side side(String clusterId) {
        return copy.clusterId().equals(clusterId) ? copy : source;
    }

    /** Returns the mirror of {@link #copy} as its controllers know it, or null. A mirror is named after its source. */
    Mirror mirror() {
        return copy.image().mirrors().named(source.clusterId());
    }

    /** Returns the cluster that clients should use. */
    Side primary() {
        return mirror() != null && mirror().phase().switched() ? copy : source;
    }

    /** Returns the partitions that have the mirrored names in that cluster. */
    List<MirroredRecords> partitions(Side side) {
        List<MirroredRecords> all = new ArrayList<>();
        side.topics(Side.CONTROLLERS).forEach((name, layout) -> {
            for (int i = 0; i < layout.leaders().size(); i++) {
                all.add(checks.of(new PartitionId(TopicId.parse(layout.id()), i)));
            }
        });
        return all;
    }

    Map<String, String> settings(String topic) {
        return new TreeMap<>(Map.of(
                "cleanup.policy",
                topic.equals(COMPACTED) ? "compact,delete" : "delete",
                "delete.retention.ms",
                String.valueOf(tombstonesMs),
                "internal.segment.bytes",
                String.valueOf(segmentBytes)));
    }

    /** Returns the records of one batch. The first has a value that no other record has. */
    SimpleRecord[] nextRecords(Chance own) {
        SimpleRecord[] records = new SimpleRecord[own.between(1, 3)];
        for (int i = 0; i < records.length; i++) {
            // Some keys are written often and leave gaps, and others so seldom that a missed tombstone shows.
            String key = "key-" + (i == 0 ? own.delay(0, 40) : own.between(0, 40));
            records[i] = new SimpleRecord(
                    first.wallMs(), Utils.utf8(key), i > 0 && own.oneIn(2) ? null : Utils.utf8("v" + values++));
        }
        return records;
    }

    /** The group reads all partitions, and everything that is exposed when it commits counts as its output. */
    private void commitLater() {
        first.faultAfter(chance.between(100_000, 700_000), () -> {
            List<MirroredRecords> all = partitions(primary());
            String output = checks.offsets.outputOf(all);
            for (MirroredRecords log : all) {
                PartitionHistory.Batch last = log.history.lastExposed();
                if (last != null && chance.oneIn(2)) {
                    SourceCluster.Offset offset = new SourceCluster.Offset(
                            log.topic, log.history.id().partition(), last.next(), last.epoch(), output);
                    primary().group().put(log.history.id(), offset);
                    checks.committed(log.history.id(), offset);
                }
            }
            commitLater();
        });
    }

    private void disturbLater() {
        first.faultAfter(chance.between(300_000, 3_000_000), () -> {
            disturb(primary());
            disturbLater();
        });
    }

    private void disturb(Side side) {
        Map<String, TopicLayout> topics = side.topics(Side.CONTROLLERS);
        int draw = chance.between(0, 11);
        first.trace().note("mirror fault", draw);
        if (draw < 2 && !first.scheduled()) {
            cutFor(chance.between(300_000, 5_000_000));
        } else if (draw < 5) {
            int from = chance.between(1, copy.brokers());
            int to = chance.between(1, source.brokers());
            network.trouble(from, to, chance.between(3, 20));
            network.slow(from, to, chance.delay(10_000, 600_000));
            first.queue().after(chance.between(500_000, 3_000_000), () -> network.heal(from, to));
        } else if (draw < 8) {
            if (topics.containsKey(CHANGING)) {
                side.delete(CHANGING);
            }
            first.faultAfter(chance.delay(0, 3_000_000), () -> side.create(CHANGING, 1));
        } else if (draw == 8) {
            side.grow(PLAIN, 2);
        } else if (draw == 9 && topics.containsKey(PLAIN)) {
            side.raiseEpochs(PLAIN, topics.get(PLAIN).leaderEpochs().get(0) + chance.between(400, 1_600));
        }
    }

    /** Cuts all connections between the clusters. */
    void cutFor(long micros) {
        saw("link cut", micros);
        int brokers = Math.max(source.brokers(), copy.brokers());
        for (int from = 1; from <= brokers; from++) {
            for (int to = 1; to <= brokers; to++) {
                network.cut(from, to);
            }
        }
        first.queue().after(micros, network::heal);
    }
}
