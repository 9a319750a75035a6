package io.tidemark.broker.sim;

import io.tidemark.broker.core.replica.LeaderProbe;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.ProducerState;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochGuesses;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TierPointer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.internals.Topic;

/** Checks every replica after every turn of its loop: R1.4, I1, I3, I4, I6 to I10, I13, I14, R2.41. */
final class ReplicaChecks {
    /** The state of a replica before a turn. */
    record Before(
            PartitionState state,
            boolean leads,
            long mark,
            Map<Integer, Long> registered,
            Map<Integer, LeaderProbe.Fetch> fetches) {
        static Before of(PartitionHost host, boolean withFetches) {
            Replica replica = host.replica();
            return replica == null
                    ? null
                    : new Before(
                            replica.state(),
                            replica.leads(),
                            host.highWatermark(),
                            withFetches ? LeaderProbe.registered(replica) : Map.of(),
                            withFetches ? LeaderProbe.fetches(replica) : Map.of());
        }
    }

    private record Leadership(PartitionId id, int epoch) {}

    /** What the checks know of one replica in one process. */
    private static final class Known {
        final Process process;
        final LogContent content;
        long exposedTo;
        int ledIn = -1;

        /** The replica's high watermark after its last turn. */
        long highWatermark;

        /** The first dirty offset, the settlement and the partition epoch with which the compacted log was last checked. */
        List<Object> checkedAt = List.of();

        /** When the controllers started the epoch in which the replica leads. */
        long ledSince;

        /** The offset inside a segment at which the log was truncated, until a batch follows; otherwise -1. */
        long truncatedAt = -1;

        Known(Process process, LogContent content) {
            this.process = process;
            this.content = content;
        }
    }

    private record Place(int broker, PartitionId id) {}

    private final Simulation sim;
    private final Checks checks;
    private final Map<Place, Known> known = new HashMap<>();
    private final Map<Leadership, Integer> leaders = new HashMap<>();

    ReplicaChecks(Simulation sim, Checks checks) {
        this.sim = sim;
        this.checks = checks;
    }

    void after(Process process, PartitionHost host, Before before) {
        PartitionHistory history = checks.history(host.id());
        if (history.deleted()) {
            // The broker does not know yet that the topic was deleted.
            if (history.mirrored != null && !host.failed() && host.state() != null) {
                content(process, host, host.replica(), history);
            }
            lastExposed(process, host, before);
            return;
        }
        if (host.failed()) {
            failed(process, host, before);
            return;
        }
        if (host.replica() == null) {
            return;
        }
        Replica replica = host.replica();
        if (replica.logStart() > replica.highWatermark() || replica.highWatermark() > replica.logEnd()) {
            throw new Violation("R1.4", describe(process, host));
        }
        PartitionState state = replica.state();
        if (before != null
                && before.state() != null
                && state.partitionEpoch() < before.state().partitionEpoch()) {
            throw new Violation("I6", describe(process, host) + " after " + before.state());
        }
        if (history.isCopy() && !sim.backups().copies.isFilled(process.machine(), host, history)) {
            deletions(process, host, history);
            known.remove(new Place(process.id(), host.id()));
            history.compaction.settles(process.id(), host, history);
            return;
        }
        Known replicaKnown = content(process, host, replica, history);
        replicaKnown.highWatermark = replica.highWatermark();
        // Retention counts the batches of this turn too, so they are read first.
        deletions(process, host, history);
        if (state != null && replica.leads()) {
            noteLeaderWithoutFiles(process, host);
            leads(process, host, replica, replicaKnown, history, before);
        }
        exposes(process, host, replica, replicaKnown, history, before);
        checks.restores().seen(process.id(), host, replicaKnown.content);
        if (history.mirrored != null) {
            history.compaction.settles(process.id(), host, history);
            history.mirrored.seen(host);
        } else if (sim.compacts(host.name().topic())) {
            compacted(process, host, replicaKnown, history);
        }
    }

    private void deletions(Process process, PartitionHost host, PartitionHistory history) {
        new RetentionChecks(sim).seen(process.machine(), host, history);
        long compactedTo = host.log().cleaned().completeFrom();
        if (compactedTo > history.compactedLocallyTo) {
            history.compactedLocallyTo = compactedTo;
            sim.lossPlots().passes(TellingMoment.COMPACTION, host.id(), compactedTo - 1);
        }
        if (sim.tier() != null && !Topic.isInternal(host.name().topic())) {
            sim.tier().replicas.seen(process.id(), host, history);
        }
    }

    /** Checks the log after each round, after each truncation, and whenever the ISR changes. */
    private void compacted(Process process, PartitionHost host, Known one, PartitionHistory history) {
        PartitionState state = host.replica().state();
        history.compaction.settles(process.id(), host, history);
        boolean incomplete = host.replica().logEnd() < host.log().cleaned().completeFrom();
        if (incomplete && host.replica().leads()) {
            history.compaction.incompleteLeader(host.replica().logEnd());
        }
        if (host.replica().logEnd() < host.log().cleaned().settlement().purgedTo()) {
            checks.care.seen.add("a new log takes over the purged offset of its leader");
        }
        // An empty log may have no folder yet, and the folder that bears its id is then that of a former copy.
        if (state == null || incomplete || host.paused() || host.replica().logEnd() == 0) {
            return;
        }
        List<Object> now = List.of(
                host.log().cleaned().firstDirty(),
                host.log().cleaned().settlement(),
                sim.brief() ? 0L : state.partitionEpoch());
        if (!now.equals(one.checkedAt)) {
            one.checkedAt = now;
            if (sim.unsetTimes() != null && !Topic.isInternal(host.name().topic())) {
                sim.unsetTimes().purged(process.machine(), host, history);
            }
            history.compaction.check(process.machine(), host);
        }
    }

    /**
     * Checks a partition that is out of service: only a failed disk may cause that. Records that it exposed in its last
     * turn still count.
     */
    private void failed(Process process, PartitionHost host, Before before) {
        if (!process.machine().trouble().hasFailed() && !host.directory().failed() && !process.ending()) {
            throw new Violation("failed", "broker " + process.id() + " " + host.name() + " is out of service");
        }
        lastExposed(process, host, before);
    }

    /** Records what a partition exposed in the turn in which the broker stopped serving it, or after its deletion. */
    void lastExposed(Process process, PartitionHost host, Before before) {
        Known one = known.get(new Place(process.id(), host.id()));
        PartitionHistory history = checks.history(host.id());
        if (before == null || one == null || one.process != process || (sim.hasDisks() && one.content.host != host)) {
            return;
        }
        if (history.deleted()) {
            if (history.mirrored != null && (before.leads() || host.replica().leads())) {
                history.mirrored.servedAfterDeletion(one.content, one.exposedTo);
            }
        } else if (one.exposedTo < host.highWatermark()) {
            // The replica may have started over in that same turn (H8, H10).
            Known last = skipped(one, host) ? anew(process, host, host.replica(), one) : one;
            last.content.readTo(host.highWatermark());
            exposes(process, host, host.replica(), last, history, before);
        }
    }

    private Known content(Process process, PartitionHost host, Replica replica, PartitionHistory history) {
        Place place = new Place(process.id(), host.id());
        if (sim.hasDisks()) {
            // One process may have several logs of a replica, one after the other.
            known.computeIfPresent(
                    place, (same, one) -> one.process == process && one.content.host != host ? null : one);
        }
        Known earlier = known.get(place);
        boolean goesOn = earlier != null
                && earlier.process == process
                && replica.logEnd() >= earlier.content.end()
                && !skipped(earlier, host);
        if (sim.tier() != null
                && earlier != null
                && LogContent.localStart(host) > Math.max(replica.logStart(), earlier.content.end())) {
            boolean elected = replica.state() != null && replica.state().leader() == process.id();
            sim.tier()
                    .saw(
                            elected ? "leader starts over" : "follower starts over",
                            process.id(),
                            host.id(),
                            replica.logEnd());
        }
        if (earlier != null && replica.logEnd() < earlier.content.end()) {
            checks.restores().truncated(process.id(), host);
            if (earlier.process == process && replica.logEnd() < history.compaction.highestSettled(process.id())) {
                checks.care.seen.add("a log is cut below its settled offset");
            }
            if (earlier.process == process && hasPlainLogs()) {
                keptAside(process, host, earlier, history);
            }
        }
        Known one = goesOn ? earlier : anew(process, host, replica, earlier);
        known.put(place, one);
        noteRollAfterTruncation(earlier, one, replica.logEnd());
        for (PartitionHistory.Batch batch : one.content.readTo(replica.logEnd())) {
            history.written(process.id(), batch);
            // Records below the log start are deleted, though the batch that contains them is still complete.
            long first = Math.max(batch.base(), replica.logStart());
            if (replica.epochs().epochAt(first) != batch.epoch() && !mayGuess(process.machine(), host, first)) {
                throw new Violation(
                        "I8", "broker " + process.id() + " " + host.name() + ": " + replica.epochs() + " for " + batch);
            }
        }
        if (!goesOn && history.mirrored == null) {
            host.producers((producer, remembered) ->
                    remembered.batches().forEach(batch -> remembered(producer, batch, host, one)));
        }
        return one;
    }

    /** R5.26. A batch that does not wait for the files breaks other checks, because they read each log from its disk. */
    private void noteLeaderWithoutFiles(Process process, PartitionHost host) {
        String situation = host.paused() ? "work waits for the files of a new log" : "a leader serves without files";
        if (host.replica().logEnd() == 0
                && !checks.care.seen.contains(situation)
                && process.machine().names(process.machine().folder(host)).isEmpty()) {
            checks.care.seen.add(situation);
        }
    }

    /** Notes the situation in which no later flush covers a truncated segment, because it gets no further batch. */
    private void noteRollAfterTruncation(Known earlier, Known one, long logEnd) {
        if (earlier != null && earlier.process == one.process && logEnd < earlier.content.end()) {
            one.truncatedAt = one.content.hasSegmentAt(logEnd) ? -1 : logEnd;
        } else if (one.truncatedAt >= 0 && logEnd > one.truncatedAt) {
            if (one.content.hasSegmentAt(one.truncatedAt)) {
                checks.care.seen.add("a log rolls where it was truncated");
            }
            one.truncatedAt = -1;
        }
    }

    /**
     * G3.15: a replica may guess the leader epoch of an offset only if the simulation has damaged its log. A flipped
     * bit counts only while it is in a file, because its repair ends the guess.
     */
    private static boolean mayGuess(Machine machine, PartitionHost host, long offset) {
        return host.replica().guessesEpochAt(offset)
                && (machine.segments.hasLost(host.id())
                        || !Decay.rotten(machine, host).isEmpty());
    }

    /** True if logs have the batches as they were exposed, and nothing but a truncation takes a committed one away. */
    private boolean hasPlainLogs() {
        return !sim.compacts()
                && !sim.decays()
                && !sim.hasDisks()
                && !sim.restoresSnapshots()
                && sim.tier() == null
                && sim.backups() == null
                && sim.mirrors() == null
                && sim.transactions() == null;
    }

    /** B27: the batches that an unclean election has cut below the replica's high watermark are in a file. */
    private void keptAside(Process process, PartitionHost host, Known earlier, PartitionHistory history) {
        for (long offset = host.replica().logEnd(); offset < earlier.highWatermark; offset++) {
            PartitionHistory.Batch batch = earlier.content.at(offset);
            if (batch != null
                    && history.wasGivenUp(batch)
                    && !new SetAsideFiles(sim, host.name().topic(), host.id()).have(batch)) {
                throw new Violation("set aside", describe(process, host) + " has not kept " + batch);
            }
        }
    }

    /** True if the files of the log do not continue the batches that were read so far. */
    private static boolean skipped(Known earlier, PartitionHost host) {
        return LogContent.localStart(host) > earlier.content.end() || startedOver(earlier, host);
    }

    /** True if the log has a new base at its former end: it may have replaced its records by those of the store. */
    private static boolean startedOver(Known earlier, PartitionHost host) {
        return host.log().base().isPresent()
                && earlier.content.start < earlier.content.end()
                && LogContent.localStart(host) == earlier.content.end();
    }

    private Known anew(Process process, PartitionHost host, Replica replica, Known earlier) {
        Known one = new Known(process, new LogContent(sim, process.machine(), host));
        if (earlier != null && earlier.process == process) {
            one.ledIn = earlier.ledIn;
            one.ledSince = earlier.ledSince;
        }
        one.exposedTo = one.content.end();
        return one;
    }

    /** R5.34: after a recovery or truncation, every batch that the producer state names is in the log. */
    private void remembered(long producer, ProducerState.Batch batch, PartitionHost host, Known one) {
        long first =
                Math.max(LogContent.localStart(host), checks.history(host.id()).copiedTo());
        if (batch.firstOffset() < first || batch.lastOffset() >= one.content.end()) {
            return;
        }
        PartitionHistory.Batch there = one.content.at(batch.firstOffset());
        if (there == null
                || there.next() != batch.lastOffset() + 1
                || there.producer() != producer
                || there.lastSequence() != batch.lastSequence()) {
            throw new Violation(
                    "producers",
                    "broker " + one.process.id() + " " + host.name() + " remembers " + batch + " of producer "
                            + producer + ", there is " + there);
        }
    }

    private void leads(
            Process process, PartitionHost host, Replica replica, Known one, PartitionHistory history, Before before) {
        PartitionState state = replica.state();
        if (one.ledIn != state.leaderEpoch()) {
            assumed(process, host, replica, one, history);
        }
        noteSituations(replica, before);
        boolean sameEpoch = before != null && before.leads() && before.state().leaderEpoch() == state.leaderEpoch();
        if (state.leaderEpoch() == history.leaderEpoch() && LeaderProbe.storedLogStart(replica) < history.deletedTo()) {
            throw new Violation(
                    "R3.26",
                    describe(process, host) + ": a crash would bring back what was deleted up to "
                            + history.deletedTo());
        }
        if (sameEpoch && host.highWatermark() < before.mark()) {
            throw new Violation("I13", describe(process, host) + ": the mark was at " + before.mark());
        }
        if (sameEpoch && !sim.brief()) {
            recorded(process, host, replica, before);
        }
        // R7.73: an unclean winner raises its high watermark with its log start offset, which exposes no record. The
        // loop applies that only once the new epoch is stored, in a later turn.
        if (sameEpoch && host.highWatermark() > Math.max(before.mark(), replica.logStart())) {
            if (history.underMinIsr(before.state().partitionEpoch(), state.partitionEpoch())) {
                throw new Violation(
                        "I1", describe(process, host) + ": the mark rises under the min ISR of " + state.minIsr());
            }
            for (int member : state.isr()) {
                if (before.state().isr().contains(member) && !checks.care.renewedSince(member, state)) {
                    holds(member, host.id(), host.highWatermark(), one.ledSince, describe(process, host));
                }
            }
            epochStored(process, host, replica);
            checks.sites.belowFloor(host.id());
        }
    }

    /** Notes the situations in which a leader could raise its high watermark past a member of the ISR (B20, R2.5). */
    private void noteSituations(Replica leader, Before before) {
        if (before != null
                && before.leads()
                && leader.state().leaderEpoch() > before.state().leaderEpoch() + 1) {
            checks.care.seen.add("a leader skips a leader epoch");
        }
        if (LeaderProbe.hasLaggingJoiner(leader, sim.queue().mono().ms())) {
            checks.care.seen.add("a replica lags while the ISR change that adds it is pending");
        }
    }

    /** I14: a leader records no fetch of an incarnation that it knows to be gone. */
    private void recorded(Process process, PartitionHost host, Replica replica, Before before) {
        LeaderProbe.fetches(replica).forEach((follower, fetch) -> {
            LeaderProbe.Fetch earlier = before.fetches().get(follower);
            long registered = before.registered().getOrDefault(follower, -1L);
            if (!fetch.equals(earlier) && fetch.brokerEpoch() < registered) {
                throw new Violation(
                        "I14",
                        describe(process, host) + ": a fetch of broker " + follower + " epoch " + fetch.brokerEpoch()
                                + " is recorded, registered is " + registered);
            }
        });
    }

    /** I7 and I3: a new leader has everything that was exposed before. */
    private void assumed(Process process, PartitionHost host, Replica replica, Known one, PartitionHistory history) {
        int epoch = replica.state().leaderEpoch();
        // R4.15: a leader that stays keeps what its followers had acknowledged.
        one.ledSince = one.ledIn >= 0 && epoch == one.ledIn + 1 ? one.ledSince : history.decidedAt(epoch);
        one.ledIn = epoch;
        Integer other = leaders.putIfAbsent(new Leadership(host.id(), epoch), process.id());
        if (other != null && other != process.id()) {
            throw new Violation("I7", describe(process, host) + ": broker " + other + " has led in that epoch");
        }
        if (replica.state().recovering() && epoch > history.leaderEpoch()) {
            long common = common(one, LogContent.localStart(one.content.host), history);
            // Do this even if nothing is missing so far: a former leader may not know of the election yet, and expose
            // more.
            sim.trace().note("records given up", host.id().partition(), common, history.end());
            one.content.elected(common);
            if (history.mirrored != null) {
                sim.mirrors().checks.elected(sim, host, common);
            }
            checks.notices.givesUp(replica.state(), history, common);
            history.givenUp(epoch, common, sim.queue().now());
            checks.restores().uncleanElection(host.id());
        }
        if (epoch > history.leaderEpoch()) {
            TierPointer pointer = host.pointer();
            long common = pointer.isEmpty() ? Long.MAX_VALUE : common(one, LogContent.localStart(host), history);
            if (common < pointer.remoteEnd()) {
                throw new Violation(
                        "H8", describe(process, host) + " has the records only up to " + common + " of " + pointer);
            }
            history.led(process, epoch, LeaderProbe.storedLogStart(replica));
            hasAll(describe(process, host), one, replica, history);
        }
    }

    /** Returns the offset up to which a log that begins at {@code logStart} has the exposed batches. */
    private static long common(Known one, long logStart, PartitionHistory history) {
        PartitionHistory.Batch across = history.exposedAcross(logStart);
        long common = across != null && across.equals(one.content.at(across.base()))
                ? across.next()
                : Math.max(logStart, history.copiedTo());
        for (PartitionHistory.Batch batch : history.exposed(common, Long.MAX_VALUE)) {
            if (!batch.equals(one.content.at(batch.base()))) {
                break;
            }
            common = batch.next();
        }
        return common;
    }

    /** Returns the replicas whose logs had the last exposed batch when they last ran. */
    private Set<Integer> complete(PartitionHistory history) {
        PartitionHistory.Batch last = history.lastExposed();
        Set<Integer> complete = new TreeSet<>();
        for (int broker : history.state().replicas()) {
            Known one = known.get(new Place(broker, history.id()));
            if (one != null
                    && last.equals(one.content.at(last.base()))
                    && !checks.restores().mayLack(broker, history.id())) {
                complete.add(broker);
            }
        }
        return complete;
    }

    /**
     * Checks that a leader has all exposed batches. Those below its log start, now or after a crash, do not count: no
     * client reads them.
     */
    private void hasAll(String who, Known one, Replica replica, PartitionHistory history) {
        if (history.lastExposed() == null) {
            return;
        }
        if (checks.restores().mayLack(one.process.id(), history.id())) {
            long common = common(one, LogContent.localStart(one.content.host), history);
            if (common < history.end()) {
                checks.restores()
                        .shortLeader(new MissingRecords(history, one.process.id(), common), history, complete(history));
                return;
            }
        }
        checks.restores().completeLeader(history.id());
        if (one.content.end() < history.end()) {
            throw new Violation("I3", who + " leads without what was exposed up to " + history.end());
        }
        for (PartitionHistory.Batch batch : history.exposed(LeaderProbe.storedLogStart(replica), history.end())) {
            PartitionHistory.Batch own = one.content.at(batch.base());
            if (own != null && !own.equals(batch)) {
                throw new Violation("I3", who + " leads with " + own + " where " + batch + " was exposed");
            }
        }
    }

    /**
     * I1: a member of the ISR has really written everything below the high watermark, unless it has lost data since.
     */
    private void holds(int member, PartitionId id, long mark, long since, String who) {
        PartitionHost host = hostOf(member, id);
        if (host == null || lossy(member) || sim.machine(member).powerLostAt() >= since) {
            return;
        }
        if (host.replica().logEnd() < mark) {
            throw new Violation(
                    "I1",
                    who + ": the mark is at " + mark + ", member " + member + " ends at "
                            + host.replica().logEnd());
        }
    }

    private PartitionHost hostOf(int broker, PartitionId id) {
        return sim.machine(broker).serving(id);
    }

    private void exposes(
            Process process, PartitionHost host, Replica replica, Known one, PartitionHistory history, Before before) {
        // A replica that led at the start of the turn may have raised the high watermark before it learned of a new
        // leader. A request before the turn may also have raised it, and then have met a failed disk.
        boolean led = before != null
                && (before.leads()
                        || host.failed()
                                && before.state() != null
                                && one.ledIn == before.state().leaderEpoch());
        int epoch = replica.leads()
                ? replica.state().leaderEpoch()
                : led ? before.state().leaderEpoch() : -1;
        // The loop's high watermark counts, not the replica's: clients do not see what the loop has not applied yet.
        // Before the first metadata, the high watermark comes from a checkpoint, whose epoch is unknown.
        int known = led
                ? epoch
                : replica.state() == null ? Integer.MAX_VALUE : replica.state().leaderEpoch();
        long mark = host.highWatermark();
        long endBefore = history.end();
        if (history.mirrored != null
                && replica.leads()
                && replica.state().copy().copied()) {
            history.skippedTo = Math.max(history.skippedTo, Math.min(mark, replica.logStart()));
        }
        if (!led && !replica.leads()) {
            // A follower may have any batches where its leader has deleted all records, but does not serve them.
            one.exposedTo = Math.max(one.exposedTo, replica.logStart());
        }
        boolean latest = epoch >= 0 && epoch == history.leaderEpoch();
        if (latest && !history.losses().none()) {
            // This log may continue with batches that were given up earlier: from now on they are exposed again.
            one.exposedTo = Math.min(one.exposedTo, history.end());
        }
        while (one.exposedTo < mark) {
            PartitionHistory.Batch batch = one.content.at(one.exposedTo);
            if (batch == null || batch.next() > mark) {
                // The log start, or the high watermark, is inside a batch.
                if (batch == null) {
                    one.exposedTo = nextBase(one, mark);
                    if (latest
                            && one.exposedTo < mark
                            && one.exposedTo <= one.content.boundaryFrom(replica.logStart())) {
                        history.leaderSkips(replica.logStart(), one.exposedTo);
                    }
                    continue;
                }
                break;
            }
            if (latest && checks.restores().givesUpFor(history, batch)) {
                // A snapshot from before a rewind has other batches in the place of the missing ones.
                one.exposedTo = Math.min(one.exposedTo, history.end());
                continue;
            }
            if (latest) {
                checks.restores().leaderExposes(process.id(), history, batch);
            }
            history.exposes(process.id(), led || replica.leads(), known, batch);
            one.exposedTo = batch.next();
        }
        if (history.end() > endBefore) {
            extended(host, epoch, history);
        }
    }

    private static long nextBase(Known one, long mark) {
        for (long offset = one.exposedTo + 1; offset < mark; offset++) {
            if (one.content.at(offset) != null) {
                return offset;
            }
        }
        return mark;
    }

    /**
     * More records were exposed: leaders of later epochs must have them, and so must all members of the ISR and ELR.
     */
    private void extended(PartitionHost host, int epoch, PartitionHistory history) {
        if (history.leaderEpoch() > epoch) {
            Process later = history.leader();
            Known there = known.get(new Place(later.id(), host.id()));
            PartitionHost laterHost = hostOf(later.id(), host.id());
            if (there != null
                    && there.process == later
                    && laterHost != null
                    && (!sim.hasDisks() || there.content.host == laterHost && there.ledIn >= 0)) {
                hasAll(
                        "broker " + later.id() + " in epoch " + history.leaderEpoch(),
                        there,
                        laterHost.replica(),
                        history);
            }
        }
        if (history.state() != null) {
            eligible(history.state());
        }
    }

    /**
     * I4, I10: members of the ISR and ELR have everything that was exposed, unless they have lost data since they
     * joined.
     */
    void eligible(PartitionState state) {
        PartitionHistory history = checks.history(state.id());
        PartitionHistory.Batch last = history.lastExposed();
        if (last == null
                || history.deleted()
                || state.recovering()
                || checks.restores().mayBeTooLate(state.id())) {
            // Only the new leader knows which records the unclean election has lost.
            return;
        }
        for (int member : state.replicas()) {
            boolean wasMember = state.isr().contains(member) || state.elr().contains(member);
            // An ELR member that waits for the floor is not known to have all records (B1).
            if (!wasMember
                    || state.waitsForFloor(member)
                    || lossy(member)
                    || checks.restores().mayLack(member, state.id())) {
                continue;
            }
            PartitionHost host = hostOf(member, state.id());
            Known one = known.get(new Place(member, state.id()));
            if (host == null
                    || one == null
                    || one.process != sim.machine(member).process()) {
                continue;
            }
            boolean has = host.replica().logEnd() >= history.end();
            // As in hasAll, a batch below the durable log start does not count: no client can read it.
            PartitionHistory.Batch own =
                    last.next() <= LeaderProbe.storedLogStart(host.replica()) ? null : one.content.at(last.base());
            if (!has || own != null && !own.equals(last)) {
                throw new Violation(
                        state.isr().contains(member) ? "I10" : "I4",
                        "member " + member + " of " + state + " ends at "
                                + host.replica().logEnd() + ", exposed is " + last);
            }
        }
    }

    /** True if the broker has lost data and the cluster does not know it yet. */
    boolean lossy(int broker) {
        BrokerState registered = checks.newest().broker(broker);
        return registered == null || sim.machine(broker).hasLostSince(registered.incarnationId());
    }

    /**
     * R2.41, R5.24: the epoch in which a leader serves is in its checkpoint, or is postponed and has no batch. A log
     * that defers its epochs has stored those below its recovery point and its last segment (J11).
     */
    private void epochStored(Process process, PartitionHost host, Replica replica) {
        List<EpochAndOffset> entries = replica.epochs().entries();
        if (entries.isEmpty() || replica.state().copy().copied()) {
            return;
        }
        if (host.log().hasUnstoredEpoch()
                && entries.getLast().offset() == host.log().stagedEndOffset()) {
            sim.checks().care.seen.add("an epoch is postponed");
            return;
        }
        Path folder = process.machine().folder(host);
        long flushed = process.machine().names(folder).stream()
                .mapToLong(Segment::baseOf)
                .reduce(host.log().recoveryPoint(), Math::max);
        if (host.log().defersEpochs()
                && (host.paused()
                        || flushed <= LogContent.localStart(host)
                        || !host.log().epochGuesses().equals(EpochGuesses.NONE))) {
            return;
        }
        int epoch = host.log().defersEpochs()
                ? replica.epochs().epochAt(flushed - 1)
                : replica.state().leaderEpoch();
        ByteBuffer file = process.machine().file(folder.resolve("leader-epoch-checkpoint"));
        String text = file == null ? "" : StandardCharsets.UTF_8.decode(file).toString();
        if (!text.contains("\n" + epoch + " ")) {
            throw new Violation("R2.41", describe(process, host) + ": its epoch is not in the checkpoint");
        }
    }

    private static String describe(Process process, PartitionHost host) {
        Replica replica = host.replica();
        return "broker " + process.id() + " " + host.name() + " " + replica.state() + " start " + replica.logStart()
                + " mark " + replica.highWatermark() + " end " + replica.logEnd() + " " + replica.isrState();
    }
}
