package io.tidemark.broker.scenario;

import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.core.replica.Effects;
import io.tidemark.broker.core.replica.EpochQuery;
import io.tidemark.broker.core.replica.Fetch;
import io.tidemark.broker.core.replica.LeaderProbe;
import io.tidemark.broker.core.replica.LogFacts;
import io.tidemark.broker.core.replica.OffsetQuery;
import io.tidemark.broker.core.replica.ReadVerdict;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.storage.log.FlushTask;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.broker.storage.log.ReadResult;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.model.Check;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.ProducerVerdict;
import io.tidemark.model.metadata.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs one broker's replica of a partition on a real log: carries out the effects at once, and prints their visible
 * results.
 */
final class Copy {
    /** A client's batch without offsets. If {@code values} is null, the records get the usual values. */
    record Payload(int count, List<String> values, RecordText.Sequenced by) {}

    private final Cluster cluster;
    private final Out out;
    private final BrokerProcess process;
    private final SegmentLog log;
    private final Replica replica;
    private final Map<Long, Payload> payloads = new HashMap<>();
    /** Batches of the fetch answer that is being handled. */
    private List<ByteBuffer> atHand = List.of();

    private String lastRole = "";
    private String lastIsr = "";
    private long lastMark;
    /** Announcement of the truncation that follows. */
    private String reason = "";

    Copy(Cluster cluster, BrokerProcess process, PartitionId id, OpenedLog opened) {
        this.cluster = cluster;
        this.out = cluster.out();
        this.process = process;
        this.log = opened.log();
        this.replica = new Replica(
                id,
                process.settings(),
                log.logStartOffset(),
                log.logEndOffset(),
                opened.highWatermark(),
                log.epochs(),
                LogFacts.NONE);
        this.lastMark = replica.highWatermark();
    }

    Replica replica() {
        return replica;
    }

    SegmentLog log() {
        return log;
    }

    BrokerProcess process() {
        return process;
    }

    private String name() {
        int partition = replica.id().partition();
        return process.id() + (partition == 0 ? "" : " p" + partition);
    }

    private MonoTime now() {
        return new MonoTime(cluster.now());
    }

    // ---- steps ----

    void step(ReplicaEvent event) {
        process.heartbeat(cluster.now());
        Effects wanted = replica.step(now(), event);
        if (!(event instanceof ReplicaEvent.Removed)) {
            sayRole();
        }
        obey(wanted);
    }

    private void obey(Effects wanted) {
        try {
            for (Effect effect : wanted.list()) {
                carryOut(effect);
            }
            if (!process.writesHeld) {
                write();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Check.that(
                replica.logStart() <= replica.highWatermark()
                        && replica.highWatermark() <= replica.logEnd()
                        && replica.logEnd() == (cluster.synced ? log.recoveryPoint() : log.logEndOffset())
                        && replica.stagedEnd() == log.stagedEndOffset(),
                "log start <= mark <= end, and the replica knows its log (R1.4)");
        Check.that(
                replica.epochs()
                        .truncateFromStart(replica.logStart())
                        .equals(log.epochs().truncateFromStart(replica.logStart())),
                "the replica knows the history of its log");
    }

    /** Writes the staged records and reports it to the replica. */
    void write() throws IOException {
        if (log.stagedEndOffset() > log.logEndOffset()) {
            long end = log.write();
            step(cluster.synced ? new ReplicaEvent.Unsynced(end) : new ReplicaEvent.Written(end));
        }
    }

    private void carryOut(Effect effect) throws IOException {
        if (effect instanceof Effect.Stage stage) {
            Payload payload = payloads.remove(stage.token());
            List<String> values = payload.values() != null
                    ? payload.values()
                    : RecordText.usual(stage.baseOffset(), payload.count(), stage.epoch());
            log.stage(RecordText.batch(stage.baseOffset(), stage.epoch(), values, payload.by()), stage.epoch());
        } else if (effect instanceof Effect.StageFetched range) {
            for (ByteBuffer batch : atHand.subList(range.from(), range.to())) {
                log.stage(batch.duplicate(), range.epoch());
            }
        } else if (effect instanceof Effect.PersistEpochs persist) {
            log.persistEpochs(persist.epochs());
        } else if (effect instanceof Effect.SetAside aside) {
            out.say("%s: sets aside %d..%d: %s", name(), aside.offset(), log.logEndOffset() - 1, aside.reason());
        } else if (effect instanceof Effect.Truncate cut) {
            long to = log.truncation().to(cut.offset());
            out.say("%s: %s%s", name(), reason, to == cut.offset() ? "" : ", in fact to " + to);
            step(new ReplicaEvent.LogTruncated(log.logStartOffset(), log.logEndOffset(), log.epochs()));
        } else if (effect instanceof Effect.TruncateFully restart) {
            out.say("%s: drops everything up to %d, starts at %d", name(), log.logEndOffset(), restart.offset());
            log.truncation().fullyAndStartAt(restart.offset());
            step(new ReplicaEvent.LogTruncated(log.logStartOffset(), log.logEndOffset(), log.epochs()));
        } else if (effect instanceof Effect.RaiseLogStart raise) {
            log.raiseLogStart(raise.logStart());
            out.say("%s: log starts at %d", name(), raise.logStart());
        } else if (effect instanceof Effect.StoreLogStart store) {
            process.storeStarts();
            step(new ReplicaEvent.LogStartStored(store.logStart()));
        } else {
            tell(effect);
        }
    }

    private void tell(Effect effect) {
        if (effect instanceof Effect.Say say) {
            if (say.text().startsWith("truncating")) {
                reason = say.text().split(": ")[0];
            }
        } else if (effect instanceof Effect.HighWatermarkMoved moved) {
            if (moved.highWatermark() != lastMark) {
                lastMark = moved.highWatermark();
                out.say("%s: HW %d", name(), lastMark);
            }
        } else if (effect instanceof Effect.SendAlter send) {
            cluster.proposals().sent(this, send);
        } else if (effect instanceof Effect.ProduceAnswered answer) {
            boolean good = answer.error() == ErrorCode.NONE;
            payloads.remove(answer.token());
            out.say(
                    "%s: %s%s",
                    cluster.answered(answer.token()), answer.error(), good ? " at " + answer.baseOffset() : "");
        } else if (effect instanceof Effect.RecordsDeleted deleted) {
            boolean good = deleted.error() == ErrorCode.NONE;
            out.say(
                    "%s: %s%s",
                    cluster.answered(deleted.token()),
                    deleted.error(),
                    good ? " low watermark " + deleted.lowWatermark() : "");
        } else if (effect instanceof Effect.AskLeaderOffsets) {
            out.say("%s: asks its leader where the log starts and ends", name());
        }
    }

    private void sayRole() {
        if (replica.state() == null) {
            return;
        }
        String role = role();
        String isr = replica.leads() ? LeaderProbe.isr(replica) : "";
        String isrAt = isr + replica.state().partitionEpoch();
        if (!role.equals(lastRole)) {
            String from = replica.leads() || replica.follows() ? " from " + replica.logEnd() : "";
            out.say("%s: %s%s%s", name(), role(), from, isr.isEmpty() ? "" : ", " + isr);
        } else if (replica.leads() && !isrAt.equals(lastIsr)) {
            out.say("%s: %s PE=%d", name(), isr, replica.state().partitionEpoch());
        }
        lastRole = role;
        lastIsr = isrAt;
    }

    private String role() {
        int epoch = replica.state().leaderEpoch();
        if (replica.leads()) {
            return "leads LE=" + epoch;
        }
        return replica.follows() ? "follows " + replica.state().leader() + " LE=" + epoch : "no leader LE=" + epoch;
    }

    // ---- requests ----

    ReadVerdict read(Fetch fetch) {
        process.heartbeat(cluster.now());
        Effects wanted = new Effects();
        ReadVerdict verdict = replica.read(now(), fetch, wanted);
        sayRole();
        obey(wanted);
        return verdict;
    }

    OffsetQuery.Answer offset(OffsetQuery query) {
        process.heartbeat(cluster.now());
        return replica.offset(now(), query);
    }

    EpochQuery.Answer epochEnd(EpochQuery query) {
        process.heartbeat(cluster.now());
        return replica.epochEnd(query);
    }

    void produce(long token, short acks, long deadlineMs, Payload payload) {
        payloads.put(token, payload);
        step(new ReplicaEvent.ProduceRequested(token, acks, deadlineMs, payload.count(), verdict(payload)));
    }

    private ProducerVerdict verdict(Payload payload) {
        RecordText.Sequenced by = payload.by();
        if (by == null) {
            return ProducerVerdict.FRESH;
        }
        return log.producers().check(by.producerId(), by.producerEpoch(), by.first(), by.first() + payload.count() - 1);
    }

    void receive(ReplicaEvent.FetchAnswered answer, List<ByteBuffer> batches) {
        atHand = batches;
        step(answer);
        atHand = List.of();
    }

    // ---- the log ----

    /**
     * Reads whole batches from the one that holds {@code offset}, up to {@code limit}, at most {@code most} of them.
     */
    List<ByteBuffer> read(long offset, long limit, int most) {
        List<ByteBuffer> batches = new ArrayList<>();
        try {
            long at = offset;
            while (batches.size() < most && log.read(at, limit, 1, true) instanceof ReadResult.Slice slice) {
                ByteBuffer bytes = ByteBuffer.allocate(slice.slice().length());
                slice.slice().copyTo(bytes);
                slice.slice().release();
                batches.add(bytes.flip());
                at = slice.nextOffset();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return batches;
    }

    void sync() throws IOException {
        FlushTask task = log.flushTask();
        task.run();
        log.completed(task);
        process.storePoints();
        if (cluster.synced) {
            step(new ReplicaEvent.Written(log.recoveryPoint()));
        }
    }

    void show() {
        String role = replica.state() == null
                ? "has heard nothing"
                : role() + " PE=" + replica.state().partitionEpoch()
                        + (replica.leads() ? ", " + LeaderProbe.isr(replica) : "");
        out.say(
                "%s@%d: %s, LEO %d HW %d%s %s log %s",
                name(),
                process.brokerEpoch(),
                role,
                replica.logEnd(),
                replica.highWatermark(),
                log.logStartOffset() > 0 ? " start " + log.logStartOffset() : "",
                Words.of(log.epochs()),
                RecordText.of(read(log.logStartOffset(), log.logEndOffset(), Integer.MAX_VALUE)));
    }
}
