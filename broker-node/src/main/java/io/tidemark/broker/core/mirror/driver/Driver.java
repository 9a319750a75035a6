package io.tidemark.broker.core.mirror.driver;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Copies everything of one mirror except the records, which the leaders fetch (M5). One broker calls {@link #round} each
 * second, on one thread. A round compares both clusters afresh, so another broker can take over at any time.
 *
 * <pre>
 *   phase               topics, settings,   partitions,     group offsets          records beyond
 *                       ACLs, quotas        leader epochs                          the fork
 *   COPYING             copied (no fence)   copied          behind their records
 *   SWITCHING                               copied          behind their records
 *   SWITCHED, UNDOING                                       up to the fork         reported
 *   FORCED                                                                         reported
 *   HALTED
 * </pre>
 */
public final class Driver {
    /**
     * @param settingsMs the time between two thorough rounds, which also copy settings, ACLs and quotas
     * @param caughtUpMs the time between two notes that a topic has caught up (M20)
     * @param longestTransactionMs group offsets do not wait for a transaction that is older (M24)
     */
    public record Times(long settingsMs, long caughtUpMs, long longestTransactionMs) {}

    /**
     * The time for which commits of offsets may fail before the status reports it, because coordinators move and load.
     */
    private static final long GROUP_PATIENCE_MS = 10_000;

    private final String name;
    private final SourceCluster source;
    private final LocalCluster local;
    private final Times times;
    private final TopicCopier topics;
    private final AccessCopier access;
    private final OffsetGate gate;
    private final CatchUpNotes catchUps;
    private final OffsetCopier offsets = new OffsetCopier();
    private final Losses losses = new Losses();

    /** The mirror's version and the token in the last round. */
    private long version;

    private String token = "";
    /** The newest snapshot of the source; null if the last attempt to read one has failed. */
    private SourceSnapshot last;
    /** When the last thorough round began; null if the next one is due at once. */
    private MonoTime thoroughAt;
    /**
     * The failures of that round in copying quotas and group settings, and in listing users. They delay nothing else.
     */
    private final List<String> accessNotes = new ArrayList<>();

    private List<String> missingUsers = List.of();
    /** Why the last commit of offsets was incomplete, and since when commits have been. */
    private List<String> groupProblems = List.of();

    private MonoTime groupProblemsSince;
    /** These three are described in {@link MirrorStatus.DriverReport}. */
    private String synced = "";

    private long contactMs;
    private long offsetsMs;

    public Driver(String name, SourceCluster source, LocalCluster local, Times times) {
        this.name = name;
        this.source = source;
        this.local = local;
        this.times = times;
        this.topics = new TopicCopier(source);
        this.access = new AccessCopier(source);
        this.gate = new OffsetGate(times.longestTransactionMs());
        this.catchUps = new CatchUpNotes(times.caughtUpMs());
    }

    /** Returns the broker that runs the drivers: the active one with the lowest id, or -1. */
    public static int brokerIn(ClusterImage image) {
        return image.brokers().values().stream()
                .filter(BrokerState::active)
                .mapToInt(BrokerState::id)
                .min()
                .orElse(-1);
    }

    /**
     * Runs one round, and returns the status after it; nothing if the mirror has changed meanwhile, or is gone.
     *
     * @param newestToken the last one that a tool has sent for {@link MirrorStatus.DriverReport#synced}, or empty
     */
    public Optional<MirrorStatus> round(String newestToken) {
        Mirror mirror = local.image().mirrors().named(name);
        if (mirror == null) {
            return Optional.empty();
        }
        begin(mirror, newestToken);
        SyncRound round = new SyncRound(local, mirror);
        List<String> failures = new ArrayList<>();
        SourceSnapshot snapshot = mirror.phase() == Mirror.Phase.HALTED ? null : read(round, failures);
        if (snapshot != null && mirror.phase().fetches()) {
            attempt(failures, () -> copyTopics(round, snapshot, failures));
        }
        Map<PartitionId, MirrorProgress> progress = new LinkedHashMap<>();
        attempt(failures, () -> progress.putAll(round.progress()));
        if (!round.isOutdated()) {
            attempt(failures, () -> Losses.note(round, progress));
            attempt(failures, () -> followRecords(round, snapshot, progress));
        }
        return round.isOutdated() ? Optional.empty() : Optional.of(status(mirror, progress, failures));
    }

    private void begin(Mirror mirror, String newestToken) {
        if (mirror.version() != version) {
            gate.reset();
            catchUps.reset();
            offsetsMs = mirror.phase().fetches() ? 0 : offsetsMs;
            groupProblems = List.of();
        }
        if (mirror.version() != version || !newestToken.equals(token)) {
            thoroughAt = null;
        }
        version = mirror.version();
        token = newestToken;
    }

    /** Returns null if the source cannot be read. */
    private SourceSnapshot read(SyncRound round, List<String> failures) {
        Mirror mirror = round.mirror();
        long wallMs = local.wallMs();
        try {
            String found = source.clusterId();
            if (!found.equals(mirror.settings().sourceClusterId())) {
                throw new CallFailed("the addresses in " + name + ".properties lead to the cluster " + found
                        + ", and not to the source " + mirror.settings().sourceClusterId());
            }
            boolean outdated = last == null || !last.token().equals(token);
            last = readOffsets(round, wallMs);
            if (outdated && last.groups().groups().stream().anyMatch(SourceCluster.Group::share)) {
                // A switch may use this snapshot, and a share group's lag needs two equal high watermarks (M36).
                last = readOffsets(round, local.wallMs());
            }
            failures.addAll(last.unread());
            contactMs = wallMs;
            return last;
        } catch (CallFailed e) {
            failures.add(e.getMessage());
            last = null;
            return null;
        }
    }

    /** Reads the groups, and then the topics. The topics do not depend on the groups, so they are read in any case. */
    private SourceSnapshot readOffsets(SyncRound round, long wallMs) {
        Mirror mirror = round.mirror();
        SourceCluster.Groups groups;
        try {
            groups = source.groups(mirror.phase() == Mirror.Phase.SWITCHING && !token.equals(synced));
        } catch (CallFailed e) {
            groups = new SourceCluster.Groups(List.of(), List.of(e.getMessage()));
        }
        var found = source.topics(topic -> mirror.matches(topic) || round.has(topic));
        return new SourceSnapshot(
                token,
                wallMs,
                groups,
                found,
                List.copyOf(source.leftOut().values()),
                last == null ? Map.of() : last.topics());
    }

    private void copyTopics(SyncRound round, SourceSnapshot snapshot, List<String> failures) {
        MonoTime now = local.now();
        boolean thorough = round.mirror().copiesSettings()
                && (thoroughAt == null
                        || now.since(thoroughAt) >= times.settingsMs()
                        || topics.seesNew(round, snapshot));
        boolean aclsCopied = thorough && attempt(failures, () -> access.copyAcls(round, snapshot));
        topics.follow(round, snapshot, thorough, aclsCopied);
        if (aclsCopied) {
            accessNotes.clear();
            attempt(accessNotes, () -> access.copyQuotas(round));
            attempt(accessNotes, () -> access.copyGroupSettings(round));
            attempt(accessNotes, () -> missingUsers = access.missingUsers(round));
            thoroughAt = now;
        }
    }

    /**
     * Takes the steps that depend on how many records are copied. The snapshot is null if the source cannot be read.
     */
    private void followRecords(SyncRound round, SourceSnapshot snapshot, Map<PartitionId, MirrorProgress> progress) {
        Mirror.Phase phase = round.mirror().phase();
        if (phase.fetches()) {
            SourceSnapshot passed = gate.pass(round, snapshot, progress);
            if (passed != null) {
                commit(round, passed, progress);
            }
            if (snapshot != null) {
                catchUps.note(round, snapshot, progress);
            }
        } else if (snapshot != null) {
            losses.watchFence(round, snapshot);
            // After a forced switch, the output for the source's later offsets is missing here.
            if (phase != Mirror.Phase.FORCED) {
                commit(round, snapshot, progress);
            }
        }
    }

    private void commit(SyncRound round, SourceSnapshot snapshot, Map<PartitionId, MirrorProgress> progress) {
        if (groupProblems.isEmpty()) {
            groupProblemsSince = local.now();
        }
        groupProblems =
                offsets.commit(round, snapshot, progress).stream().distinct().toList();
        if (groupProblems.isEmpty()) {
            synced = snapshot.token();
            offsetsMs = snapshot.wallMs();
        }
    }

    /** Returns false, and adds the reason to the failures, if a cluster refuses the step or does not answer. */
    private static boolean attempt(List<String> failures, Runnable step) {
        try {
            step.run();
            return true;
        } catch (CallFailed e) {
            failures.add(e.getMessage());
            return false;
        }
    }

    private MirrorStatus status(Mirror mirror, Map<PartitionId, MirrorProgress> progress, List<String> failures) {
        List<String> problems = new ArrayList<>(losses.pastFence(mirror));
        List<String> notes = new ArrayList<>();
        if (mirror.phase().fetches()) {
            boolean lasting = !groupProblems.isEmpty() && local.now().since(groupProblemsSince) >= GROUP_PATIENCE_MS;
            Stream.of(failures, topics.problems(), lasting ? groupProblems : List.<String>of())
                    .forEach(problems::addAll);
            Stream.of(topics.notes(), access.notes(), accessNotes, offsets.notes())
                    .forEach(notes::addAll);
        } else {
            // The source may be shut down by now.
            notes.addAll(failures);
        }
        String heldBy = gate.heldBy().isEmpty() && !groupProblems.isEmpty() ? groupProblems.get(0) : gate.heldBy();
        ClusterImage image = local.image();
        return MirrorStatus.of(
                image,
                mirror,
                List.copyOf(progress.values()),
                new MirrorStatus.DriverReport(
                        synced,
                        contactMs,
                        offsetsMs,
                        heldBy,
                        problems,
                        notes,
                        Losses.overtaken(image, mirror),
                        offsets.busyGroups(),
                        offsets.busyShareGroups(),
                        missingUsers,
                        offsets.aheadGroups(),
                        offsets.warnings()));
    }
}
