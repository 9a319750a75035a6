package io.tidemark.broker.sim;

import com.google.common.collect.Lists;
import io.tidemark.broker.core.mirror.driver.SourceCluster;
import io.tidemark.broker.core.transaction.StateRecord;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.common.client.TopicLayout;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirroredTopic;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** A simulated Tidemark as a {@link Side}. It also answers the questions that brokers would put to each other for a mirror. */
final class TidemarkSide implements Side {
    private static final int NODE = 296;

    final Simulation sim;
    final QuorumClient quorum;
    private final Map<PartitionId, SourceCluster.Offset> group = new TreeMap<>();

    TidemarkSide(Simulation sim) {
        this.sim = sim;
        this.quorum = new QuorumClient(sim, NODE, () -> true);
    }

    ClusterImage image() {
        return sim.controllers().newest();
    }

    /** Returns the process of that broker if it answers now, or null. */
    Process serving(int broker) {
        Process process = broker < 0 ? null : sim.machine(broker).process();
        return process != null
                        && process.answers()
                        && process.unfenced()
                        && process.machine().pausedUntil() <= sim.queue().now()
                ? process
                : null;
    }

    List<Process> serving() {
        return IntStream.rangeClosed(1, brokers())
                .mapToObj(this::serving)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns the progress that the leaders report to that broker. */
    List<MirrorProgress> progress(int asker, String mirror) {
        Map<String, MirrorProgress> newest = new TreeMap<>();
        for (Process broker : serving()) {
            for (PartitionHost host : broker.hosts()) {
                MirroredTopic tie = broker.image().mirrors().topic(host.id().topicId());
                MirrorProgress row = tie != null
                                && tie.mirror().equals(mirror)
                                && sim.network().reaches(broker.id(), asker)
                        ? host.progress()
                        : null;
                if (row != null) {
                    sim.mirrors().checks.reported(host.id(), row);
                    newest.merge(
                            host.name().toString(),
                            row,
                            BinaryOperator.maxBy(Comparator.comparingInt(MirrorProgress::leaderEpoch)));
                }
            }
        }
        return List.copyOf(newest.values());
    }

    /** Returns the ids with an unfinished transaction in a mirrored topic. Throws if the coordinator does not answer. */
    List<String> transactions() {
        if (sim.transactions() == null) {
            return List.of();
        }
        Process leader = serving(
                sim.transactions().coordinatorOf(MirrorWriter.TRANSACTIONAL_ID).leader());
        return Stream.ofNullable(leader)
                .flatMap(process -> process.coordinators().stream())
                .filter(host -> host.unavailable() == ErrorCode.NONE)
                .findFirst()
                .orElseThrow(Errors.COORDINATOR_NOT_AVAILABLE::exception)
                .coordinator()
                .usedIds()
                .stream()
                .filter(record -> record.id().equals(MirrorWriter.TRANSACTIONAL_ID)
                        && !record.transaction().state().idle())
                .map(StateRecord::id)
                .toList();
    }

    @Override
    public String clusterId() {
        return sim.clusterId();
    }

    @Override
    public int brokers() {
        return sim.profile().brokers();
    }

    @Override
    public short fetchVersion() {
        return ApiKeys.FETCH.latestVersion();
    }

    @Override
    public Server connect(int broker) {
        Process process = serving(broker);
        if (process == null) {
            return null;
        }
        int loop = process.anyLoop();
        return (request, answer) -> process.serve(loop, request, answer);
    }

    @Override
    public SortedMap<String, TopicLayout> topics(int broker) {
        if (broker != CONTROLLERS && serving(broker) == null) {
            return null;
        }
        ClusterImage image = broker == CONTROLLERS ? image() : serving(broker).image();
        SortedMap<String, TopicLayout> layout = new TreeMap<>();
        for (String name : MirrorWork.TOPICS) {
            TopicState topic = image.topic(name);
            if (topic != null) {
                layout.put(
                        name,
                        new TopicLayout(
                                topic.id().toString(),
                                Lists.transform(topic.partitions(), PartitionState::leader),
                                Lists.transform(topic.partitions(), PartitionState::leaderEpoch)));
            }
        }
        return layout;
    }

    @Override
    public Map<PartitionId, SourceCluster.Offset> group() {
        return group;
    }

    @Override
    public void create(String topic, int partitions) {
        Map<String, String> settings = sim.mirrors().settings(topic);
        settings.putAll(sim.copies().minIsr());
        quorum.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic(
                        topic, partitions, sim.copies().replicas(), List.of(), settings)),
                false,
                "operator"));
    }

    @Override
    public void delete(String topic) {
        sim.witness().judge(topic).ifPresent(judge -> judge.deletes(topic));
        quorum.submit(new QuorumCommand.DeleteTopics(
                List.of(new QuorumCommand.TopicRef("", image().topic(topic).id())), "operator"));
    }

    @Override
    public void grow(String topic, int partitions) {
        quorum.submit(new QuorumCommand.CreatePartitions(
                List.of(new QuorumCommand.Growth(topic, partitions, List.of())), false, "operator"));
    }

    @Override
    public void raiseEpochs(String topic, int epoch) {
        sim.controllers().raiseEpochs(image().topic(topic).id(), epoch);
    }
}
