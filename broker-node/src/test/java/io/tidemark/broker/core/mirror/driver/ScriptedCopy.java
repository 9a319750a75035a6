package io.tidemark.broker.core.mirror.driver;

import io.tidemark.broker.core.mirror.driver.GroupCommit.Outcome;
import io.tidemark.model.MonoTime;
import io.tidemark.model.TopicId;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumCommand.DirectoryState;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.quorum.core.Controller;
import io.tidemark.quorum.core.ControllerSettings;
import io.tidemark.quorum.core.DecideContext;
import io.tidemark.quorum.core.Decision;
import io.tidemark.quorum.core.OutOfService;
import io.tidemark.quorum.core.balance.FullDisks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A local cluster with the real decisions of the controllers. A test sets how far the leaders are, by topic. */
final class ScriptedCopy implements LocalCluster {
    private static final ControllerSettings SETTINGS = new ControllerSettings("copy", 1, 1);

    final Map<String, Long> ends = new HashMap<>();
    final Map<String, TopicId> formerIds = new HashMap<>();
    final Map<String, Long> openAt = new HashMap<>();
    final Map<String, MirrorProgress.Stop> stops = new HashMap<>();
    final Map<String, Long> offsets = new HashMap<>();
    final Set<String> withMembers = new HashSet<>();
    final List<GroupCommit.Row> committed = new ArrayList<>();
    final Ids ids = new Ids(new HashSet<>(), new HashSet<>());
    boolean idsFail;
    long nowMs;
    long lost;
    long silentMs;
    boolean authorizer = true;
    /** The image of a broker that receives no metadata; null if it is up to date. */
    ClusterImage stale;

    int commands;
    private ClusterImage image = ClusterImage.EMPTY;

    ScriptedCopy() {
        submit(new QuorumCommand.Bootstrap(MetadataLevel.LATEST, Map.of()));
        start(1);
    }

    void start(int broker) {
        submit(new QuorumCommand.RegisterBroker(
                "copy",
                broker,
                "first",
                List.of("disk-" + broker),
                List.of(),
                "",
                -1,
                "boot",
                true,
                MetadataLevel.OLDEST,
                MetadataLevel.LATEST,
                List.of(),
                DirectoryState.UNKNOWN));
        submit(new QuorumCommand.UnfenceBroker(
                new BrokerRef(broker, image.broker(broker).epoch())));
    }

    @Override
    public MonoTime now() {
        return new MonoTime(nowMs);
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public ClusterImage image() {
        return stale == null ? image : stale;
    }

    @Override
    public QuorumReply submit(QuorumCommand command) {
        commands++;
        long index = image.index() + 1;
        Decision decision = Controller.decide(
                image,
                command,
                new DecideContext(
                        new WallTime(nowMs),
                        now(),
                        index,
                        id -> true,
                        id -> false,
                        id -> false,
                        OutOfService.NONE,
                        FullDisks.NONE,
                        SETTINGS));
        image = image.apply(
                index, new MetadataEntry(image.tip(), nowMs, decision.cause(), decision.records(), decision.reply()));
        return decision.reply();
    }

    @Override
    public List<MirrorProgress> progress(String mirror) {
        return image.mirrors().topicsOf(mirror).stream()
                .map(tie -> image.topic(tie.id()))
                .flatMap(topic -> topic.partitions().stream().map(state -> row(topic.name(), state)))
                .toList();
    }

    private MirrorProgress row(String topic, PartitionState state) {
        long end = ends.getOrDefault(topic, 0L);
        return new MirrorProgress(
                topic,
                formerIds.getOrDefault(topic, state.id().topicId()).toString(),
                state.id().partition(),
                state.leaderEpoch(),
                state.copy().mode(),
                0,
                openAt.getOrDefault(topic, end),
                end,
                end,
                -1,
                0,
                state.copy().copied() ? new MirrorProgress.Source(end, -1, 0, silentMs, lost, null) : null,
                stops.get(topic));
    }

    @Override
    public Map<String, GroupCommit.Result> commit(List<GroupCommit> commits) {
        return commits.stream()
                .collect(Collectors.toMap(GroupCommit::group, one -> new GroupCommit.Result(apply(one), "")));
    }

    private Outcome apply(GroupCommit commit) {
        GroupCommit.Row row = commit.rows().get(0);
        if (withMembers.contains(commit.group())) {
            return Outcome.BUSY;
        } else if (!commit.replaces(row, offsets.getOrDefault(commit.group(), -1L))) {
            return Outcome.AHEAD;
        }
        committed.add(row);
        offsets.put(commit.group(), row.offset());
        return Outcome.DONE;
    }

    @Override
    public Map<String, String> topicDefaults() {
        return Map.of("retention.ms", "1000", "segment.ms", "1000", "flush.ms", "1000");
    }

    @Override
    public Set<String> unequalDefaults() {
        return Set.of();
    }

    @Override
    public boolean accepts(ConfigResource.Type type, Map<String, String> settings) {
        return !settings.containsKey("vendor.key");
    }

    @Override
    public boolean hasAuthorizer() {
        return authorizer;
    }

    @Override
    public Ids ids(Set<String> prefixes) {
        if (idsFail) {
            throw new CallFailed("broker 2 is silent");
        }
        return ids;
    }
}
