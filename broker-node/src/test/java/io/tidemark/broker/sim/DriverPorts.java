package io.tidemark.broker.sim;

import com.google.common.collect.Maps;
import io.tidemark.broker.core.mirror.driver.CallFailed;
import io.tidemark.broker.core.mirror.driver.GroupCommit;
import io.tidemark.broker.core.mirror.driver.LocalCluster;
import io.tidemark.broker.core.mirror.driver.SourceCluster;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.QuotaEntity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Gives the driver of one broker its two clusters. Calls take time and may fail. There are no ACLs, quotas or users. */
record DriverPorts(
        Side source, TidemarkSide local, Process broker, QuorumClient quorum, ToolProcess thread, Chance chance)
        implements SourceCluster, LocalCluster {
    private static final long PATIENCE_MICROS = 2_000_000;

    private MirrorWork work() {
        return local.sim.mirrors();
    }

    /** Lets the time of a call pass, and that of a pause of the machine. */
    private void travel() {
        thread.sleep(chance.delay(500, 60_000));
        while (broker.alive()
                && broker.machine().pausedUntil() > local.sim.queue().now()) {
            thread.sleep(200_000);
        }
        if (!broker.alive()) {
            throw new CallFailed("the broker has ended");
        }
    }

    // ---- the source ----

    @Override
    public String clusterId() {
        if (work().network.fate(broker.id(), chance.between(1, source.brokers())) != Network.Fate.DELIVERED) {
            throw new CallFailed("the source does not answer");
        }
        return source.clusterId();
    }

    @Override
    public SortedMap<String, Topic> topics(Predicate<String> wanted) {
        travel();
        SortedMap<String, Topic> topics = new TreeMap<>();
        source.topics(Side.CONTROLLERS).forEach((name, layout) -> {
            TopicId id = TopicId.parse(layout.id());
            List<EpochAndOffset> ends = new ArrayList<>();
            for (int i = 0; i < layout.leaders().size(); i++) {
                PartitionHistory history = work().checks.of(new PartitionId(id, i)).history;
                boolean copied =
                        history.state() != null && history.state().copy().copied() && history.lastExposed() != null;
                int epoch = copied
                        ? history.lastExposed().epoch()
                        : layout.leaderEpochs().get(i);
                ends.add(
                        source.connect(layout.leaders().get(i)) == null
                                ? EpochAndOffset.UNDEFINED
                                : new EpochAndOffset(epoch, history.end()));
            }
            topics.put(name, new Topic(id, ends, 1, true));
        });
        topics.keySet().removeIf(wanted.negate());
        return topics;
    }

    @Override
    public Map<String, Settings> settings(Collection<String> topics) {
        return Maps.toMap(
                topics,
                topic -> new Settings(
                        work().settings(topic), work().settings(topic).keySet()));
    }

    @Override
    public Groups groups(boolean markUnstable) {
        List<Offset> offsets = work().partitions(source).stream()
                .map(log -> source.group().get(log.history.id()))
                .filter(Objects::nonNull)
                .toList();
        return new Groups(List.of(new Group(MirrorWork.GROUP, false, offsets)), List.of());
    }

    @Override
    public Map<String, Map<String, String>> groupSettings() {
        return Map.of();
    }

    @Override
    public List<Acl> acls() {
        return List.of();
    }

    @Override
    public Map<QuotaEntity, Map<String, Double>> quotas() {
        return Map.of();
    }

    @Override
    public List<String> users() {
        return List.of();
    }

    // ---- the cluster of the mirror ----

    @Override
    public MonoTime now() {
        return local.sim.queue().mono();
    }

    @Override
    public long wallMs() {
        return local.sim.wallMs();
    }

    @Override
    public ClusterImage image() {
        return broker.image();
    }

    @Override
    public QuorumReply submit(QuorumCommand command) {
        QuorumReply.Answer answer = thread.await(quorum.submit(command), PATIENCE_MICROS)
                .orElseThrow(() -> new CallFailed("the controllers do not answer"));
        while (image().index() < answer.index()) {
            travel();
        }
        return answer.reply();
    }

    @Override
    public List<MirrorProgress> progress(String mirror) {
        List<MirrorProgress> rows = local.progress(broker.id(), mirror);
        travel();
        return rows;
    }

    @Override
    public Map<String, GroupCommit.Result> commit(List<GroupCommit> commits) {
        for (GroupCommit commit : commits) {
            travel();
            for (GroupCommit.Row row : commit.rows()) {
                MirroredRecords log = work().checks.of(new PartitionId(TopicId.parse(row.topicId()), row.partition()));
                Offset present = local.group().get(log.history.id());
                if (commit.replaces(row, present == null ? -1 : present.offset())) {
                    work().checks.offsets.copied(local, log, row);
                    local.group()
                            .put(
                                    log.history.id(),
                                    new Offset(
                                            log.topic,
                                            row.partition(),
                                            row.offset(),
                                            row.leaderEpoch(),
                                            row.metadata()));
                }
            }
        }
        return Map.of(MirrorWork.GROUP, new GroupCommit.Result(GroupCommit.Outcome.DONE, ""));
    }

    @Override
    public Map<String, String> topicDefaults() {
        return Map.of();
    }

    @Override
    public Set<String> unequalDefaults() {
        return Set.of();
    }

    @Override
    public boolean accepts(ConfigResource.Type type, Map<String, String> settings) {
        return true;
    }

    @Override
    public boolean hasAuthorizer() {
        return false;
    }

    @Override
    public Ids ids(Set<String> prefixes) {
        return new Ids(Set.of(), Set.of());
    }
}
