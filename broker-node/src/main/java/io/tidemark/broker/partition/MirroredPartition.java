package io.tidemark.broker.partition;

import io.tidemark.broker.core.mirror.CopyTerms;
import io.tidemark.broker.core.mirror.FetchedRange;
import io.tidemark.broker.core.mirror.MirrorCopy;
import io.tidemark.broker.core.mirror.SourceQuestion;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirroredTopic;
import io.tidemark.model.metadata.NodeHeap;
import io.tidemark.model.metadata.Protection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Connects a partition with the {@link MirrorSources} while this broker leads it for a mirror. It runs a
 * {@link MirrorCopy}: it hands out its questions, passes the source's answers to it, and has the replica append the
 * result. Called on the partition loop only.
 */
public final class MirroredPartition {
    private static final String TOMBSTONES_MS = "delete.retention.ms";

    private final OpenPartition partition;
    private final LogWriter writer;
    private final PartitionReads reads;

    /** Null unless this broker leads the partition, and a mirror copies it. */
    private MirrorCopy copy;
    /** Null until {@link #copy} first asks for a comparison. */
    private SecondReading second;
    /** The rewind that {@link #copy} began with. The next one makes its knowledge void. */
    private int rewoundEpoch;
    /** The question that the sources were last notified of. */
    private SourceQuestion announced;
    /** The number of responses that wait for their turn. */
    private int queued;
    /** The batches that the replica is staging. */
    private List<CopiedBatches.Run> runs = List.of();

    private MirrorProgress.Cause loggedCause;
    /** As last counted: the log of a paused partition belongs to another thread. */
    private int openTransactions;

    MirroredPartition(OpenPartition partition, LogWriter writer, PartitionReads reads) {
        this.reads = reads;
        this.partition = partition;
        this.writer = writer;
    }

    public PartitionId id() {
        return partition.id();
    }

    public LogName name() {
        return partition.name();
    }

    /** See {@link MirrorCopy#lowestSourceEpoch}. */
    public int lowestSourceEpoch() {
        return copy == null ? -1 : copy.lowestSourceEpoch();
    }

    /** Returns the next question; null during a pause, whose end {@link MirrorSources#moved} reports. */
    public SourceQuestion next() {
        announced = copy == null || queued > 0 || lacksRoom() ? null : copy.next(nowMs());
        return announced;
    }

    /** Must be called each second, and when the mirror has changed: this class has no timers. */
    public void review() {
        tell(() -> copy.review(terms(), sources().contactMs(this), nowMs()));
    }

    /**
     * Receives a response without an error.
     *
     * @param records writable batches of format 2, or null
     * @param release runs when the records are written or not needed
     */
    public void fetched(
            SourceQuestion.Records asked, long highWatermark, long logStart, ByteBuffer records, Runnable release) {
        append(
                asked,
                records,
                release,
                batches -> copy.fetched(
                        asked,
                        highWatermark,
                        logStart,
                        batches,
                        nowMs(),
                        sources().wallClockMs()));
    }

    /** See {@link MirrorCopy#foundNothing}. */
    public void foundNothing(SourceQuestion.Records asked, int leaderEpoch) {
        append(
                asked,
                null,
                () -> {},
                none -> copy.foundNothing(asked, leaderEpoch, nowMs(), sources().wallClockMs()));
    }

    /** @param admit receives the sound batches among the records, and returns the ranges to append */
    private void append(
            SourceQuestion.Records asked,
            ByteBuffer records,
            Runnable release,
            UnaryOperator<List<FetchedRange>> admit) {
        queued++;
        partition.work().add(new Work() {
            /** The source's batches if they are to be compared with the log, else null. */
            private ByteBuffer compared;

            @Override
            public boolean afterWrite() {
                return true;
            }

            @Override
            public ReplicaEvent run() {
                queued--;
                if (copy == null || copy.stretch() != null) {
                    return null;
                }
                SourceBatches batches = new SourceBatches(
                        lacksRoom() ? null : records,
                        partition.replica().epochs().latestEpoch());
                ReplicaEvent event = take(asked, batches, admit);
                compared = copy.stretch() == null ? null : batches.soundBytes();
                return event;
            }

            @Override
            public void end() {
                runs = List.of();
                if (compared != null && copy != null && copy.stretch() != null) {
                    compare(compared, release);
                } else {
                    writer.releaseOnceUnused(release);
                }
                advance();
            }

            @Override
            public void refuse() {
                release.run();
            }
        });
    }

    private void compare(ByteBuffer batches, Runnable release) {
        if (second == null) {
            second = new SecondReading(partition, reads, () -> tell(() -> copy.resumeDoubt()));
        }
        MirrorCopy asking = copy;
        second.compare(copy.stretch(), batches, found -> {
            release.run();
            tell(() -> {
                if (copy == asking) {
                    copy.compared(found, nowMs());
                }
            });
        });
    }

    private ReplicaEvent take(
            SourceQuestion.Records asked, SourceBatches batches, UnaryOperator<List<FetchedRange>> admit) {
        long lostBefore = copy.lostOffsets();
        try {
            runs = batches.runs(admit.apply(batches.sound()));
        } catch (IOException e) {
            copy.damaged(asked.offset(), e.getMessage(), nowMs());
        }
        if (copy.lostOffsets() != lostBefore) {
            OpenPartition.LOG.warn(
                    "[{}] skips the offsets {} to {}: the source deleted them before they were copied; raise its retention",
                    name(),
                    partition.replica().stagedEnd(),
                    asked.offset() - 1);
        }
        List<ReplicaEvent.CopiedRun> offsets = new ArrayList<>(runs.size());
        for (CopiedBatches.Run run : runs) {
            offsets.add(run.offsets());
        }
        return offsets.isEmpty() ? null : new ReplicaEvent.SourceFetched(offsets);
    }

    public void diverged(SourceQuestion.Records asked, EpochAndOffset sourceEnd, long logStart) {
        tell(() -> copy.diverged(asked, sourceEnd, logStart, nowMs()));
    }

    public void outOfRange(SourceQuestion.Records asked) {
        tell(() -> copy.outOfRange(asked, nowMs()));
    }

    public void epochEnded(SourceQuestion.EpochEnd asked, EpochAndOffset sourceEnd) {
        tell(() -> copy.epochEnded(asked, sourceEnd, nowMs()));
    }

    public void bounds(long earliest, long latest) {
        tell(() -> copy.bounds(earliest, latest, nowMs()));
    }

    /** See {@link MirrorCopy#trouble}. */
    public void trouble(MirrorProgress.Cause cause, String reason) {
        tell(() -> copy.trouble(cause, reason));
    }

    private void tell(Runnable news) {
        partition.work().run(() -> {
            if (copy != null) {
                news.run();
                advance();
            }
        });
    }

    // ---- called by the other parts of the partition ----

    ByteBuffer bytes(int run) {
        return runs.get(run).bytes();
    }

    /** Begins, continues or ends the copy, after anything that may have changed the replica. */
    void replicaChanged() {
        Replica replica = partition.replica();
        boolean wanted = replica.leadsMirror() && sources() != null;
        if (!wanted || rewound()) {
            end();
        }
        if (copy == null && wanted) {
            copy = new MirrorCopy(
                    replica,
                    () -> countOpenTransactions() > 0,
                    sources().limits(),
                    terms(),
                    sources().wallClockMs());
            rewoundEpoch = replica.state().copy().rewoundEpoch();
            sources().start(this);
        }
        advance();
    }

    void end() {
        if (second != null) {
            second.close();
            second = null;
        }
        if (copy != null) {
            copy = null;
            sources().stop(this);
        }
    }

    private boolean rewound() {
        return rewoundEpoch != partition.replica().state().copy().rewoundEpoch();
    }

    private void advance() {
        if (copy == null) {
            return;
        }
        if (second != null && !copy.comparesKeys()) {
            second.forget();
        }
        MirrorProgress.Stop stop = copy.obstacle(0);
        MirrorProgress.Cause cause = stop == null ? null : stop.cause();
        if (cause != loggedCause && cause != MirrorProgress.Cause.SOURCE_FAILS) {
            loggedCause = cause;
            partition
                    .loop()
                    .log(
                            name(),
                            () -> stop == null
                                    ? "is copied again"
                                    : "is not copied: " + stop.reason() + "; see tidemark mirror status");
        }
        SourceQuestion before = announced;
        if (!Objects.equals(before, next())) {
            sources().moved(this);
        }
        ReplicaEvent deletion = copy.dueDeletion();
        if (deletion != null) {
            partition.work().tell(deletion);
        }
    }

    private CopyTerms terms() {
        ClusterImage image = sources().image();
        MirroredTopic topic = image.mirrors().topic(id().topicId());
        Mirror mirror = image.mirrors().of(id().topicId());
        TopicSettings settings = partition.settings();
        // A value that the user has given to the copy says nothing about the source's.
        long tombstonesMs = mirror != null && mirror.settings().configs().containsKey(TOMBSTONES_MS)
                ? 0
                : settings.log().compaction().deleteRetentionMs();
        return new CopyTerms(
                Protection.covers(image, name().topic()),
                mirror != null
                        && mirror.phase() == Mirror.Phase.SWITCHING
                        && mirror.fence().equals(Mirror.SEALED),
                topic == null ? 0 : topic.caughtUpMs(),
                topic == null ? 0 : topic.caughtUpEnd(id().partition()),
                settings.compacted() ? tombstonesMs : CopyTerms.NOT_COMPACTED,
                topic == null ? MirroredTopic.Finding.none(id().partition()) : topic.finding(id().partition()),
                topic == null ? -1 : topic.takeoverEpoch(id().partition()));
    }

    /** Returns the offset below which retention may delete although the partition is copied. */
    long retentionLimit() {
        return copy == null ? 0 : copy.retentionLimit();
    }

    /** See {@link MirrorCopy#isDoubted}. */
    boolean isDoubted() {
        return copy != null && copy.isDoubted();
    }

    /** See {@link PartitionHost#progress}. */
    MirrorProgress progress() {
        Replica replica = partition.replica();
        if (replica == null
                || !replica.leads()
                || replica.leadsMirror() != (copy != null)
                || (copy != null && rewound())) {
            return null;
        }
        if (!partition.work().paused()) {
            countOpenTransactions();
        }
        return new MirrorProgress(
                name().topic(),
                id().topicId().toString(),
                id().partition(),
                replica.state().leaderEpoch(),
                replica.state().copy().mode(),
                replica.logStart(),
                partition.stableOffset(),
                replica.highWatermark(),
                replica.stagedEnd(),
                replica.fork(),
                openTransactions,
                copy == null ? null : copy.source(lackingRoom(), sources().contactMs(this), nowMs()),
                copy == null ? null : copy.obstacle(lowestTruncation()));
    }

    private int countOpenTransactions() {
        openTransactions = 0;
        partition.log().producers().forEachOpen((producer, state) -> openTransactions++);
        return openTransactions;
    }

    /** A rewind truncates neither compacted records nor those of the cold tier (M18). */
    private long lowestTruncation() {
        return Math.max(
                partition.log().cleaned().completeFrom(),
                sources().image().tier().pointer(id()).remoteEnd());
    }

    private boolean lacksRoom() {
        return lackingRoom() != null;
    }

    /** Returns the room that the copy waits for, or null. Each batch may bring a producer that all replicas must remember (B46). */
    private String lackingRoom() {
        if (partition.directory().room().low()) {
            return "room on the disk of its leader";
        }
        NodeHeap full = partition
                .loop()
                .ports()
                .producers()
                .heap()
                .fullAmong(partition.replica().state().replicas());
        return full == null ? null : "room for producers in the heap of broker " + full.id();
    }

    private MirrorSources sources() {
        return partition.loop().sources();
    }

    private long nowMs() {
        return partition.loop().now().ms();
    }
}
