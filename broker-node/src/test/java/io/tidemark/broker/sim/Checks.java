package io.tidemark.broker.sim;

import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.sim.judge.Judge;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Checks all promises of the cluster after every event, and keeps the first violation. */
final class Checks implements Controllers.Observer {
    private record Outline(
            PartitionState state,
            boolean leads,
            boolean paused,
            long logStart,
            long localStart,
            long firstDirty,
            Settlement settlement,
            long stableOffset,
            long highWatermark,
            long logEnd) {}

    private final Simulation sim;
    private final Map<PartitionHost, Outline> outlines = new IdentityHashMap<>();
    private final MetadataChecks metadata = new MetadataChecks();
    final CareChecks care = new CareChecks();
    private final ReplicaChecks replicas;
    private final RestoreChecks restores;
    private final ElectionChecks elections;
    final NoticeChecks notices;
    final SiteChecks sites;
    final KeptFolders keptFolders = new KeptFolders();
    private final Map<PartitionId, PartitionHistory> histories = new TreeMap<>();
    private final Map<PartitionHost, ReplicaChecks.Before> before = new HashMap<>();
    private ClusterImage newest = ClusterImage.EMPTY;
    private RuntimeException breach;

    /** True if only the violations count that the judge finds. That shows what it finds without help. */
    boolean judgeAlone;

    Checks(Simulation sim) {
        this.sim = sim;
        this.replicas = new ReplicaChecks(sim, this);
        this.restores = new RestoreChecks(sim);
        this.elections = new ElectionChecks(sim);
        this.notices = new NoticeChecks(sim);
        this.sites = new SiteChecks(sim);
    }

    RestoreChecks restores() {
        return restores;
    }

    /** Returns the first violation; null as long as everything holds. */
    RuntimeException breach() {
        return breach;
    }

    void breached(RuntimeException what) {
        boolean counts =
                !judgeAlone || (what instanceof Violation found && found.check().equals(Judge.CHECK));
        if (breach == null && counts) {
            breach = what;
            sim.trace().note("BREACH", String.valueOf(what.getMessage()));
            if (sim.mirrors() != null) {
                sim.mirrors().first.clusters().forEach(one -> one.checks().breach = what);
            }
        }
    }

    /** Returns the history of that partition. */
    PartitionHistory history(PartitionId id) {
        return histories.computeIfAbsent(id, PartitionHistory::new);
    }

    Map<PartitionId, PartitionHistory> histories() {
        return histories;
    }

    int uncleanElections() {
        return metadata.uncleanElections();
    }

    ClusterImage newest() {
        return newest;
    }

    QuorumPort watched(Process process, QuorumPort port) {
        return new OneOutstanding(process, port, this);
    }

    /**
     * Checks the index after a recovery. Entries beyond the log end belong to lost records, and would be believed once
     * other records have these offsets.
     */
    void recovered(Machine machine, DataDirectory.FoundLog log, OpenedLog opened) {
        long end = opened.log().logEndOffset();
        if (machine.volume(log.directory()).disk.hidesHole(log.directory())) {
            breached(new Violation(
                    "B28",
                    "broker " + machine.id() + " has recovered " + log.name()
                            + " with bytes that are only in the page cache"));
        }
        machine.volume(log.directory())
                .index
                .newestSnapshot(log.id(), Long.MAX_VALUE)
                .filter(snapshot -> snapshot.offset() > end)
                .ifPresent(snapshot -> breached(new Violation(
                        "index",
                        "broker " + machine.id() + " " + log.name() + " ends at " + end
                                + ", its index has a snapshot of " + snapshot.offset())));
    }

    void beforeTurn(List<PartitionLoop> loops) {
        before.clear();
        loops.forEach(this::remember);
    }

    private void remember(PartitionLoop loop) {
        for (PartitionHost host : loop.hosts()) {
            before.put(host, ReplicaChecks.Before.of(host, !sim.brief()));
        }
        // A leader that was removed while it was paused still works off the fetches that came before.
        loop.leaving().stream()
                .filter(host -> host.replica() != null && host.replica().leads())
                .forEach(host -> before.put(host, ReplicaChecks.Before.of(host, !sim.brief())));
    }

    void afterTurn(Process process, List<PartitionLoop> loops) {
        if (breach != null) {
            return;
        }
        try {
            List<PartitionHost> changed = new ArrayList<>(0);
            for (PartitionLoop loop : loops) {
                loop.leaving().forEach(process.machine().journal::afterTurn);
                for (PartitionHost host : loop.hosts()) {
                    process.machine().journal.afterTurn(host);
                    ReplicaChecks.Before then = before.remove(host);
                    if (!sim.brief() || hasChanged(host)) {
                        replicas.after(process, host, then);
                        changed.add(host);
                    }
                }
            }
            // What is left belongs to partitions that this turn removed.
            before.forEach((host, then) -> replicas.lastExposed(process, host, then));
            if (sim.transactions() != null && !(changed.isEmpty() && before.isEmpty())) {
                TransactionChecks transactions = sim.transactions().checks();
                transactions.afterTurn(before.keySet(), changed);
                changed.forEach(host -> transactions.checkStableOffset(sim.machine(process.id()), host));
            }
        } catch (RuntimeException e) {
            breached(e);
        }
    }

    /** Most turns change one partition or none. Short runs save the checks of the others. */
    private boolean hasChanged(PartitionHost host) {
        Replica replica = host.replica();
        if (replica == null || host.failed()) {
            return true;
        }
        Outline now = new Outline(
                replica.state(),
                replica.leads(),
                host.paused(),
                replica.logStart(),
                LogContent.localStart(host),
                host.log().cleaned().firstDirty(),
                host.log().cleaned().settlement(),
                host.stableOffset(),
                host.highWatermark(),
                replica.logEnd());
        return !now.equals(outlines.put(host, now));
    }

    /** Records what a process has exposed in the turn that it dies in: markers may be on their way because of that. */
    void turnInterrupted(Process process) {
        if (sim.transactions() != null && breach == null) {
            process.hosts().forEach(host -> replicas.lastExposed(process, host, ReplicaChecks.Before.of(host, false)));
            sim.transactions().checks().afterTurn(List.of(), process.hosts());
        }
    }

    @Override
    public void applied(
            int controller,
            ClusterImage imageBefore,
            ClusterImage after,
            long index,
            MetadataEntry entry,
            boolean effective) {
        try {
            boolean first = metadata.applied(controller, imageBefore, after, index, entry, effective);
            if (first) {
                newest = after;
                sim.trace()
                        .note(
                                "entry",
                                index,
                                entry.cause().kind(),
                                entry.cause().reason(),
                                effective);
                List<PartitionId> changed = metadata.changed(imageBefore, after);
                changed.forEach(id -> elected(imageBefore.partition(id), after, id));
                topics(imageBefore, after);
                if (sim.mirrors() != null) {
                    sim.mirrors().checks.applied(sim, imageBefore, after);
                }
                if (sim.backups() != null) {
                    sim.backups().copies.applied(imageBefore, after);
                }
                if (sim.tier() != null) {
                    sim.tier().checks.applied(imageBefore, after);
                }
                if (effective) {
                    care.applied(imageBefore, after, entry);
                    sites.applied(entry);
                }
                boolean requested = entry.cause().kind().equals("ElectLeaders");
                changed.forEach(id -> elections.changed(imageBefore.partition(id), after, requested));
                changed.forEach(id -> sim.copies().changed(imageBefore.partition(id), after.partition(id), after));
                changed.forEach(id -> committed(after.partition(id)));
                if (effective) {
                    care.moved(imageBefore, after, entry, sites);
                }
                if (entry.cause().kind().equals("AlterPartition")
                        && entry.cause().reason().contains(" is at epoch ")) {
                    care.seen.add("an ISR change names an earlier incarnation");
                }
                if (entry.cause().reason().contains(" is slow: ")) {
                    changed.forEach(id -> slow(
                            imageBefore.partition(id),
                            after.partition(id),
                            entry.cause().reason()));
                }
            }
        } catch (RuntimeException e) {
            breached(e);
        }
    }

    /** Counts the elections from the ELR and the unclean ones, and reports the unclean ones to the judge. */
    private void elected(PartitionState old, ClusterImage image, PartitionId id) {
        PartitionState state = image.partition(id);
        String topic = image.anyTopic(id.topicId()).name();
        if (old == null) {
            return;
        } else if (state.recovering() && (!old.recovering() || state.leader() != old.leader())) {
            care.seen.add("an unclean election");
            // A rejoin can rewind records that were never committed, so no rewind counts here. The run still fails if a
            // rewind loses a record that was acknowledged or read.
            if (!state.copy().copied() || state.copy().rewoundEpoch() != state.leaderEpoch()) {
                sim.witness().judge(topic).ifPresent(judge -> judge.electedUncleanly(topic + " " + state));
            }
        } else if (state.hasLeader()
                && !old.isr().contains(state.leader())
                && old.elr().contains(state.leader())) {
            care.seen.add("an election from the ELR");
            if (old.elr().size() > 1 && !state.underMinIsr()) {
                care.seen.add("one of several members of the ELR is elected, and reaches the min ISR");
            }
        }
    }

    /** B24: enough replicas remain when a slow one leaves. In half of the cases one of them fails at once. */
    private void slow(PartitionState old, PartitionState state, String reasons) {
        String change = Pattern.quote(state.id() + " ISR " + old.isr() + " -> " + state.isr());
        if (old.isr().equals(state.isr())
                || !Pattern.compile(change + ": replica \\d+ is slow")
                        .matcher(reasons)
                        .find()) {
            return;
        }
        if (state.isr().size() < Math.max(2, state.minIsr()) || sites.lacksRacks(state.id())) {
            throw new Violation("B24", state + " is left after " + reasons);
        }
        if (old.leader() == state.leader()) {
            sim.slowFollowers++;
        } else {
            sim.slowLeaders++;
        }
        sim.queue().after(sim.chance().delay(100, 300_000), () -> {
            if (sim.faultsGoOn() && sim.chance().oneIn(2)) {
                sim.operator().loseAndReturn(sim.machine(sim.chance().of(state.isr())), true);
            }
        });
    }

    private void topics(ClusterImage imageBefore, ClusterImage after) {
        keptFolders.applied(after);
        for (TopicState topic : imageBefore.allTopics()) {
            if (after.anyTopic(topic.id()) == null) {
                sim.trace().note("topic deleted", topic.name());
                topic.partitions().forEach(state -> history(state.id()).delete());
            }
        }
        for (TopicState topic : after.topics().values()) {
            if (imageBefore.anyTopic(topic.id()) == null) {
                sim.topicCreated(topic);
            }
        }
    }

    /**
     * Reports an error that a broker has logged. Only a bad disk, or a file that the disk has damaged, may cause one.
     */
    void errorLogged(String message, Throwable cause) {
        if (cause instanceof IOException) {
            return;
        }
        if (sim.mirrors() != null && sim.mirrors().checks.isOfRewind(message)) {
            return;
        }
        if (message.contains("They were set aside in")) {
            restores.setAside(message);
            return;
        }
        List<PartitionId> kept = keptFolders.logged(message);
        if (!kept.isEmpty() && sim.fillsDisks()) {
            restores.setAside(message, kept::contains);
            return;
        }
        StringWriter trace = new StringWriter();
        if (cause != null) {
            cause.printStackTrace(new PrintWriter(trace));
        }
        breached(new Violation("error logged", message + System.lineSeparator() + trace));
    }

    private void committed(PartitionState state) {
        if (state == null) {
            return;
        }
        sim.trace().note("partition", state.id().partition(), state.toString());
        PartitionHistory history = history(state.id());
        history.committed(state, sim.queue().now());
        sites.committed(state);
        if (sites.lacksRacks(state.id())) {
            history.lacksRacks(state.partitionEpoch());
        }
        state.isr().stream()
                .filter(member -> member != state.leader() && !replicas.lossy(member))
                .forEach(history::joined);
        restores.committed(state, replicas::lossy);
        replicas.eligible(state);
    }
}
