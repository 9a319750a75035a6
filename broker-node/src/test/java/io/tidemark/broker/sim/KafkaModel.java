package io.tidemark.broker.sim;

import io.tidemark.broker.core.mirror.driver.SourceCluster;
import io.tidemark.common.client.TopicLayout;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.tool.mirror.SourceFence;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Stands in for a Kafka cluster as the source of a mirror, with its producers and its faults. Leaders change and lose
 * records, retention overtakes readers, high watermarks stall, and the fence leaks. {@link KafkaAnswers} serves its logs.
 */
final class KafkaModel implements Side, SourceFence {
    /** Kafka counts producer ids from 0. The first two have transactions. */
    static final int PRODUCERS = 3;

    private static final int BROKERS = 2;

    private final MirrorWork work;
    private final Simulation sim;
    private final Chance chance;
    private final short fetchVersion;
    private final boolean electsUncleanly;
    private final Map<String, List<KafkaLog>> topics = new TreeMap<>();
    private final Map<PartitionId, SourceCluster.Offset> group = new TreeMap<>();
    private final Set<String> fenced = new HashSet<>();
    /** True while one wrong log start offset may yet be named (M13). */
    private boolean mayMislead = true;

    KafkaModel(MirrorWork work, Chance chance) {
        this.work = work;
        this.sim = work.first;
        this.chance = chance;
        this.fetchVersion = (short) (chance.oneIn(2) ? 12 : 17);
        this.electsUncleanly = chance.oneIn(3) && !sim.strict();
        sim.queue().after(1, this::step);
    }

    List<KafkaLog> logs() {
        return topics.values().stream().flatMap(List::stream).toList();
    }

    private void step() {
        long now = sim.queue().now();
        logs().stream().filter(log -> log.stalledUntil <= now).forEach(KafkaLog::replicate);
        KafkaLog log = chance.of(logs());
        if (work.writing() && (!fenced.contains(log.records.topic) || (chance.oneIn(150) && !sim.strict()))) {
            write(log, chance.between(0, PRODUCERS - 1));
        }
        if (chance.oneIn(3)) {
            endTransaction(chance.between(0, 1));
        }
        if (sim.faultsGoOn() && chance.oneIn(8)) {
            disturb(log, now);
        }
        if (sim.faultsGoOn() && log.records.compacted() && chance.oneIn(8)) {
            log.compact(sim.wallMs(), work.tombstonesMs);
        }
        sim.queue().after(chance.between(20_000, 150_000), this::step);
    }

    private void write(KafkaLog log, long producer) {
        long from = log.end();
        SimpleRecord[] records = work.nextRecords(chance);
        log.append(
                producer < PRODUCERS - 1
                        ? MemoryRecords.withTransactionalRecords(
                                Compression.NONE, producer, (short) 0, (int) from, records)
                        : MemoryRecords.withIdempotentRecords(
                                Compression.NONE, producer, (short) 0, (int) from, records));
        if (fenced.contains(log.records.topic)) {
            work.saw("fence leaks", log.records.toString(), from);
            LongStream.range(from, log.end()).forEach(log.records.leaked::add);
        }
    }

    private void endTransaction(long producer) {
        EndTransactionMarker marker =
                new EndTransactionMarker(chance.oneIn(3) ? ControlRecordType.ABORT : ControlRecordType.COMMIT, 0);
        logs().stream()
                .filter(log -> log.openTransactions().containsKey(producer))
                .forEach(log ->
                        log.append(MemoryRecords.withEndTransactionMarker(sim.wallMs(), producer, (short) 0, marker)));
    }

    private void disturb(KafkaLog log, long now) {
        switch (chance.between(0, 9)) {
            case 0 -> log.stalledUntil = now + chance.delay(100_000, 3_000_000);
            case 1 -> {
                if (!log.records.compacted() || chance.oneIn(4)) {
                    log.deleteBelow(Math.max(log.start, log.highWatermark - chance.delay(0, 30)));
                }
            }
            case 2 -> {
                log.misleads |= mayMislead;
                mayMislead = false;
            }
            case 3, 4 ->
                log.elect(
                        chance.between(1, BROKERS),
                        log.highWatermark - (electsUncleanly ? chance.between(0, 12) : 0),
                        now);
            default -> log.elect(chance.between(1, BROKERS), log.end(), now);
        }
        sim.trace().note("Kafka", log.records.toString(), "epoch", log.epoch, log.start, log.highWatermark, log.end());
    }

    // ---- the cluster ----

    @Override
    public String clusterId() {
        return "kafka";
    }

    @Override
    public int brokers() {
        return BROKERS;
    }

    @Override
    public short fetchVersion() {
        return fetchVersion;
    }

    @Override
    public Server connect(int broker) {
        return new KafkaAnswers(this, broker, sim.queue());
    }

    @Override
    public SortedMap<String, TopicLayout> topics(int broker) {
        SortedMap<String, TopicLayout> layout = new TreeMap<>();
        topics.forEach((name, logs) -> layout.put(
                name,
                new TopicLayout(
                        idOf(name).toString(),
                        logs.stream().map(log -> log.leader).toList(),
                        logs.stream().map(log -> log.epoch).toList())));
        return layout;
    }

    private TopicId idOf(String topic) {
        return topics.get(topic).get(0).records.history.id().topicId();
    }

    @Override
    public Map<PartitionId, SourceCluster.Offset> group() {
        return group;
    }

    @Override
    public void create(String topic, int partitions) {
        if (topics.putIfAbsent(topic, new ArrayList<>()) == null) {
            grow(topic, new TopicId(chance.bits(), chance.bits()), partitions);
        }
    }

    @Override
    public void grow(String topic, int partitions) {
        grow(topic, idOf(topic), partitions);
    }

    private void grow(String topic, TopicId id, int partitions) {
        List<KafkaLog> logs = topics.get(topic);
        while (logs.size() < partitions) {
            PartitionId partition = new PartitionId(id, logs.size());
            logs.add(new KafkaLog(
                    work.checks.created(topic, new PartitionHistory(partition)),
                    new KafkaClients(sim, topic, partition)));
        }
    }

    @Override
    public void delete(String topic) {
        topics.remove(topic).forEach(log -> log.records.history.delete());
    }

    @Override
    public void raiseEpochs(String topic, int epoch) {
        topics.get(topic).forEach(log -> log.lead(log.leader, Math.max(epoch, log.epoch + 1)));
    }

    // ---- the fence ----

    boolean fences(String topic) {
        return fenced.contains(topic);
    }

    @Override
    public String plan(List<MirrorView.Topic> copies) {
        return "an ACL";
    }

    /** Sometimes a last record gets in, and stays above the high watermark for longer than the tool watches the ends. */
    @Override
    public void raise(Mirror mirror, List<MirrorView.Topic> copies) {
        KafkaLog log = chance.of(logs());
        if (fenced.isEmpty() && sim.faultsGoOn() && chance.oneIn(3)) {
            endTransaction(0);
            endTransaction(1);
            log.replicate();
            write(log, PRODUCERS - 1);
            log.stalledUntil = sim.queue().now() + 3_000_000;
        }
        copies.forEach(copy -> fenced.add(copy.name()));
    }

    @Override
    public boolean shown(Mirror mirror, List<MirrorView.Topic> copies, Map<String, TopicLayout> layout) {
        return copies.stream().allMatch(copy -> fenced.contains(copy.name()));
    }

    @Override
    public void lift(Mirror mirror, List<MirrorView.Topic> copies) {
        fenced.clear();
    }

    @Override
    public boolean leaks() {
        return true;
    }
}
