package io.tidemark.quorum.app;

import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.LastBackup;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PossibleLoss;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.ClusterCommand;
import io.tidemark.node.FindingKind;
import io.tidemark.node.HealthFinding;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.NodeFacts;
import io.tidemark.node.Page;
import io.tidemark.node.Readiness;
import io.tidemark.quorum.ratis.Difference;
import io.tidemark.quorum.ratis.QuorumServer;
import io.tidemark.quorum.status.ImageWarnings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;

/** Reports on a controller's health port: its metrics (R9.14), its problems and warnings, and whether it is ready. */
final class ControllerHealth {
    static final MetricName DIFFERS = MetricName.of("tidemark.controller", "MetadataLog", "Differs");
    static final Readiness OUTVOTED = Readiness.of(false, "its metadata differs from the majority's", Map.of());

    private static final String GROUP = "kafka.controller";
    /** The active controller hears from a live follower several times a second. */
    private static final long SILENT_MS = 5_000;
    /** A follower that keeps up catches up many times within this time, whatever the load. */
    private static final long BEHIND_MS = 10_000;

    private final QuorumServer server;
    private final Path directory;
    private final RaftMetrics raft;

    /** @param directory of the metadata log */
    ControllerHealth(QuorumServer server, Path directory) {
        this.server = server;
        this.directory = directory;
        this.raft = new RaftMetrics(server);
    }

    /**
     * Ready if this node is the active controller or follows one, and no majority has outvoted it. A controller that awaits a migration is
     * not ready, so that a rolling restart which knows no levels, as that of Kubernetes, ends while the old release has the majority.
     */
    Readiness readiness() {
        if (server.difference().filter(Difference::outvoted).isPresent()) {
            return OUTVOTED;
        }
        int level = server.image().level();
        if (MetadataLevel.needsMigration(level)) {
            return Readiness.of(false, MetadataLevel.migrationAdvice(level), Map.of());
        }
        QuorumQuery.StatusAnswer status = server.status();
        boolean acts = server.leads();
        boolean follows = server.follows();
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("controller", status.nodeId());
        facts.put("actingController", status.leaderId());
        facts.put("term", status.term());
        facts.put("appliedIndex", status.appliedIndex());
        facts.put("commitIndex", status.commitIndex());
        return Readiness.of(acts || follows, acts ? "acting" : follows ? "following" : "no active controller", facts);
    }

    /** The active controller warns of controllers that it has not heard from, of the last early purge, and of TLS with brokers. */
    List<HealthFinding> warnings() {
        long now = System.currentTimeMillis();
        List<HealthFinding> warnings = new ArrayList<>(FindingKind.CONTROLLER_SILENT.ofEach(
                ofOthers((voter, members) -> silent(voter, now, server.actsSinceMs()))));
        server.earlyPurge().map(FindingKind.EARLY_PURGE::of).ifPresent(warnings::add);
        warnings.addAll(FindingKind.HANDSHAKE_FAILS.ofEach(server.listenerWarnings()));
        return warnings;
    }

    /** Returns the warnings that {@code health} derives from the metadata. Empty unless this is the active controller. */
    List<HealthFinding> ofMetadata() {
        return server.leads()
                ? ImageWarnings.of(
                        server.status().image(),
                        server.members().voters().stream()
                                .map(QuorumQuery.Member::id)
                                .toList())
                : List.of();
    }

    /**
     * Problems, a line each: a lost directory. The active controller also names the controllers that do not keep up with
     * the metadata log, and second processes with a live broker's id.
     */
    List<HealthFinding> problems() {
        long now = System.currentTimeMillis();
        List<HealthFinding> problems = new ArrayList<>();
        if (!server.hasItsFiles()) {
            problems.add(FindingKind.CONTROLLER_DIRECTORY_LOST.of(lost()));
        }
        problems.addAll(FindingKind.CONTROLLER_BEHIND.ofEach(
                ofOthers((voter, members) -> behind(voter, members.endIndex(), now, server.actsSinceMs()))));
        problems.addAll(FindingKind.DUPLICATE_BROKER.ofEach(server.brokerProblems()));
        return problems;
    }

    private String lost() {
        return "its directory " + directory + " is gone: the controller runs, but cannot start again. Replace it:" + " "
                + ClusterCommand.of("quorum replace " + server.nodeId()) + " (docs/operating/controllers.md)";
    }

    /** {@link NodeFacts} of a controller. */
    static Page.Answer facts(Path directory) {
        return Page.Answer.text(
                200, NodeFacts.of(directory, NodeFacts.UNKNOWN, List.of()).text());
    }

    private List<String> ofOthers(BiFunction<QuorumQuery.Member, QuorumQuery.MembersAnswer, String> look) {
        if (!server.leads()) {
            return List.of();
        }
        QuorumQuery.MembersAnswer members = server.members();
        return members.voters().stream()
                .filter(voter -> voter.id() != server.nodeId())
                .map(voter -> look.apply(voter, members))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns a warning if that controller has been silent for too long, else null. */
    static String silent(QuorumQuery.Member voter, long nowMs, long actsSinceMs) {
        long silentMs = nowMs - Math.max(voter.seenMs(), actsSinceMs);
        return silentMs <= SILENT_MS
                ? null
                : "controller " + voter.id() + " has been silent for " + silentMs / 1_000 + " s";
    }

    /** Returns the problem of a controller that does not keep up with the log. Null if it does, or if it is silent. */
    static String behind(QuorumQuery.Member voter, long endIndex, long nowMs, long actsSinceMs) {
        long behindMs = nowMs - Math.max(voter.caughtUpMs(), actsSinceMs);
        return silent(voter, nowMs, actsSinceMs) != null || voter.endIndex() >= endIndex || behindMs <= BEHIND_MS
                ? null
                : "controller " + voter.id() + " is " + (endIndex - voter.endIndex())
                        + " entries of the metadata log behind and has not caught up for " + behindMs / 1_000
                        + " s: restart it, and replace it if that does not help ("
                        + ClusterCommand.of("quorum replace " + voter.id()) + ")";
    }

    void collect(MetricSink sink) {
        QuorumQuery.StatusAnswer status = server.status();
        boolean acts = server.leads();
        ClusterImage image = status.image();
        sink.gauge(name("ActiveControllerCount"), acts ? 1 : 0);
        brokers(image, sink);
        topics(image, sink);
        sink.gauge(name("LastAppliedRecordOffset"), status.appliedIndex());
        sink.gauge(name("LastCommittedRecordOffset"), status.commitIndex());
        sink.gauge(name("LastAppliedRecordTimestamp"), image.timestampMs());
        // The active controller lags behind no other.
        sink.gauge(
                name("LastAppliedRecordLagMs"),
                acts ? 0 : Math.max(0, System.currentTimeMillis() - image.timestampMs()));
        sink.gauge(name("TimedOutBrokerHeartbeatCount"), server.counts().sessionsRunOut());
        sink.gauge(name("NewActiveControllersCount"), server.counts().newLeaders());
        sink.gauge(name("MetadataErrorCount"), status.voidEntries());
        sink.gauge(name("EventQueueOperationsStartedCount"), server.counts().commands());
        // Commands are decided before they are appended: none waits in a queue where it could time out.
        sink.gauge(name("EventQueueOperationsTimedOutCount"), 0);
        sink.count(
                MetricName.of(GROUP, "ControllerStats", "UncleanLeaderElectionsPerSec"),
                server.counts().uncleanElections());
        sink.count(
                MetricName.of(GROUP, "ControllerStats", "ElectionFromEligibleLeaderReplicasPerSec"),
                server.counts().elrElections());
        sink.gauge(MetricName.of("tidemark.controller", "MetadataLog", "VoidEntries"), status.voidEntries());
        sink.gauge(DIFFERS, server.difference().isPresent() ? 1 : 0);
        sink.gauge(
                MetricName.of("tidemark.controller", "PossibleLoss", "Partitions"),
                PossibleLoss.partitions(PossibleLoss.in(image)));
        comparable(status, sink);
        raft.collect(status, sink);
        if (acts) {
            members(sink);
            backup(image.backups().last(), sink);
        }
    }

    /** Adds the values by which alerts compare the controllers, as {@code health} does. */
    private void comparable(QuorumQuery.StatusAnswer status, MetricSink sink) {
        server.landmark().ifPresent(landmark -> {
            sink.gauge(MetricName.of("tidemark.controller", "MetadataLog", "DigestIndex"), landmark.index());
            // The numbers of Prometheus have 53 bits.
            sink.gauge(MetricName.of("tidemark.controller", "MetadataLog", "Digest"), landmark.digest() >>> 12);
        });
        if (!status.members().isEmpty()) {
            sink.gauge(
                    MetricName.of("tidemark.controller", "MetadataLog", "MembersDigest"),
                    status.members().toString().hashCode());
        }
    }

    private static MetricName name(String name) {
        return MetricName.of(GROUP, "KafkaController", name);
    }

    private static void brokers(ClusterImage image, MetricSink sink) {
        int fenced = 0;
        int active = 0;
        int stopping = 0;
        for (BrokerState broker : image.brokers().values()) {
            fenced += broker.fenced() ? 1 : 0;
            active += broker.fenced() ? 0 : 1;
            stopping += !broker.fenced() && broker.shuttingDown() ? 1 : 0;
        }
        sink.gauge(name("FencedBrokerCount"), fenced);
        sink.gauge(name("ActiveBrokerCount"), active);
        sink.gauge(name("ControlledShutdownBrokerCount"), stopping);
    }

    /** Adds nothing before the first backup, so that a cluster without backups raises no alert. */
    private static void backup(LastBackup last, MetricSink sink) {
        if (last != null) {
            long now = System.currentTimeMillis();
            sink.gauge(MetricName.of("tidemark.controller", "Backup", "AgeSeconds"), last.ageMs(now) / 1_000.0);
            sink.gauge(MetricName.of("tidemark.controller", "Backup", "Overdue"), last.isOverdue(now) ? 1 : 0);
            sink.gauge(MetricName.of("tidemark.controller", "Backup", "Incomplete"), last.complete() ? 0 : 1);
        }
    }

    private static void topics(ClusterImage image, MetricSink sink) {
        int partitions = 0;
        int offline = 0;
        int imbalanced = 0;
        int waived = 0;
        long firstWaiverMs = Long.MAX_VALUE;
        for (TopicState topic : image.topics().values()) {
            for (PartitionState state : topic.partitions()) {
                partitions++;
                offline += state.hasLeader() ? 0 : 1;
                imbalanced += state.leader() == state.replicas().get(0) ? 0 : 1;
                if (state.racks().waived()) {
                    waived++;
                    firstWaiverMs = Math.min(firstWaiverMs, state.racks().waivedMs());
                }
            }
        }
        sink.gauge(name("GlobalTopicCount"), image.topics().size());
        sink.gauge(name("GlobalPartitionCount"), partitions);
        sink.gauge(name("OfflinePartitionsCount"), offline);
        sink.gauge(name("PreferredReplicaImbalanceCount"), imbalanced);
        sink.gauge(MetricName.of("tidemark.controller", "Racks", "WaivedPartitions"), waived);
        sink.gauge(
                MetricName.of("tidemark.controller", "Racks", "WaivedSinceSeconds"),
                waived == 0 ? 0 : firstWaiverMs / 1_000);
    }

    /** Adds the time since the last heartbeat of each broker, and how many entries each other controller is behind. */
    private void members(MetricSink sink) {
        QuorumQuery.MembersAnswer members = server.members();
        long now = System.currentTimeMillis();
        for (QuorumQuery.Member broker : members.followers()) {
            sink.gauge(
                    name("TimeSinceLastHeartbeatReceivedMs").with("broker", broker.id()),
                    Math.max(0, now - broker.seenMs()));
        }
        for (QuorumQuery.Member voter : members.voters()) {
            if (voter.id() != server.nodeId()) {
                sink.gauge(
                        MetricName.of("tidemark.controller", "MetadataLog", "MemberLag")
                                .with("controller", voter.id()),
                        members.endIndex() - voter.endIndex());
            }
        }
    }
}
