package io.tidemark.server;

import io.tidemark.broker.controllers.link.EntryAt;
import io.tidemark.broker.controllers.link.MetadataListener;
import io.tidemark.broker.controllers.link.MetadataListener.IndexedEntry;
import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumQuery;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the metadata from this broker's own registration on, if it belongs to the history that the broker knows.
 * Earlier entries concern an earlier incarnation. Thread-safe.
 */
final class ImageFeed implements MetadataListener {
    private static final Logger LOG = LoggerFactory.getLogger(ImageFeed.class);

    /**
     * A check of the controllers' answer against the metadata that this broker has received. Returns the problem, or
     * null.
     */
    private interface Judgement {
        String problem() throws IOException;
    }

    private final int brokerId;
    private final KnownMetadata known;
    private final HistoryCheck history;
    private final QuorumLink link;
    private final LongSupplier brokerEpoch;
    private final Function<ClusterImage, Optional<String>> firstRefusal;
    private final Consumer<List<IndexedEntry>> received;
    private final BiConsumer<ClusterImage, Removal> publish;
    private final Consumer<String> fatal;
    private final CountDownLatch caughtUp = new CountDownLatch(1);
    /** The reason if this broker must not start with its first image; otherwise null. */
    private volatile String refusal;

    private boolean ended;
    /** True if an image was received as a whole and its history has not been compared yet. */
    private boolean notCompared;
    /** True from the replacement of a wrong image until the next image is published. */
    private boolean replaced;

    /**
     * @param firstRefusal returns why the broker must not start with its first image
     * @param publish receives each image, and the kind of removal for logs whose topics it does not contain
     */
    ImageFeed(
            int brokerId,
            KnownMetadata known,
            HistoryCheck history,
            QuorumLink link,
            LongSupplier brokerEpoch,
            Function<ClusterImage, Optional<String>> firstRefusal,
            Consumer<List<IndexedEntry>> received,
            BiConsumer<ClusterImage, Removal> publish,
            Consumer<String> fatal) {
        this.brokerId = brokerId;
        this.known = known;
        this.history = history;
        this.link = link;
        this.brokerEpoch = brokerEpoch;
        this.firstRefusal = firstRefusal;
        this.received = received;
        this.publish = publish;
        this.fatal = fatal;
    }

    /** Waits until the first image is published. Throws IOException if that image is refused. */
    void awaitFirst() throws IOException, InterruptedException {
        caughtUp.await();
        if (refusal != null) {
            throw new IOException(refusal);
        }
    }

    boolean hasPublished() {
        return caughtUp.getCount() == 0 && refusal == null;
    }

    @Override
    public synchronized void onImage(ClusterImage before, ClusterImage after, List<IndexedEntry> entries) {
        received.accept(entries);
        if (ended || after.index() < brokerEpoch.getAsLong() || !isAccepted(after)) {
            return;
        }
        boolean whole = entries == null || notCompared;
        if (!keepTold(after, entries, whole)) {
            return;
        }
        publish.accept(after, replaced ? Removal.SET_ASIDE : whole ? history.unknownTopics() : Removal.DELETE);
        replaced = false;
        caughtUp.countDown();
    }

    /** Keeps the logs of topics that only {@code before} had: a single controller may be the node that is wrong. */
    @Override
    public synchronized void onReplaced(ClusterImage before, ClusterImage after) {
        Optional<PartitionId> ahead = hasPublished() && !ended ? ahead(before, after, brokerId) : Optional.empty();
        if (ahead.isPresent()) {
            ended = true;
            fatal.accept("this broker's metadata differed from that of the controllers, and its replica of "
                    + before.anyTopic(ahead.get().topicId()).name() + "-"
                    + ahead.get().partition()
                    + " has acted on a state that they do not have: start this broker again");
            return;
        }
        replaced = true;
        onImage(before, after, null);
    }

    /** Finds a running replica that cannot take its state in {@code after}, because epochs never go back (I6, I7). */
    static Optional<PartitionId> ahead(ClusterImage before, ClusterImage after, int brokerId) {
        return before.partitionsOf(brokerId).stream()
                .filter(id -> {
                    PartitionState wrong = before.partition(id);
                    PartitionState right = after.partition(id);
                    return right != null
                            && (right.partitionEpoch() < wrong.partitionEpoch()
                                    || right.leaderEpoch() < wrong.leaderEpoch()
                                    || right.leaderEpoch() == wrong.leaderEpoch() && right.leader() != wrong.leader());
                })
                .findAny();
    }

    /**
     * Records how far the metadata was received, before a log is created: the topic of a log must never be newer
     * than the recorded position. An image that was received as a whole may come from restored controllers, and
     * would then remove topics that nobody has deleted, so its history is compared first. Returns false if the
     * image must not be published, or not yet; the next image contains all its changes.
     */
    private boolean keepTold(ClusterImage after, List<IndexedEntry> entries, boolean whole) {
        String problem = null;
        try {
            notCompared = whole && caughtUp.getCount() == 0;
            if (notCompared) {
                problem = history.compare();
                notCompared = false;
            }
            if (problem == null && entries == null) {
                known.told(new IndexedEntry(after.index(), null, bytesAt(after.index())));
            } else if (problem == null) {
                known.told(entries.getLast());
            }
            if (problem == null && (whole || entries.stream().anyMatch(ImageFeed::givesLogs))) {
                known.keep();
            }
        } catch (ExecutionException e) {
            LOG.info(
                    "cannot compare the metadata history with the controllers': {}",
                    e.getCause().getMessage());
            return false;
        } catch (IOException e) {
            problem = "cannot write the last known metadata position: " + e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        if (problem != null) {
            ended = true;
            fatal.accept(problem);
        }
        return problem == null;
    }

    /** Returns null if the controllers do not send that entry. */
    private byte[] bytesAt(long index) throws InterruptedException {
        try {
            return link.entryAt(index).toCompletableFuture().get().bytes();
        } catch (ExecutionException e) {
            LOG.info(
                    "cannot read the last metadata entry from the controllers: {}",
                    e.getCause().getMessage());
            return null;
        }
    }

    private static boolean givesLogs(IndexedEntry indexed) {
        return indexed.entry().records().stream()
                .anyMatch(record -> record instanceof MetadataRecord.PartitionCreated
                        || (record instanceof MetadataRecord.PartitionChanged changed && changed.replicas() != null));
    }

    /**
     * Checks the history before anything in the image is applied: topics that this history does not contain would
     * be removed.
     */
    private boolean isAccepted(ClusterImage image) {
        String problem = problem(() -> known.problemWithHistory(image.historyId()));
        if (problem == null && caughtUp.getCount() > 0) {
            problem = firstRefusal.apply(image).orElse(null);
        }
        if (problem == null) {
            return true;
        }
        ended = true;
        if (caughtUp.getCount() > 0) {
            refusal = problem;
            caughtUp.countDown();
        } else {
            fatal.accept(problem);
        }
        return false;
    }

    /** The controllers may be restored from a snapshot while this broker runs. */
    @Override
    public boolean onRecovery(QuorumQuery.Recovery recovery, long index) {
        String problem = problem(() -> known.problemWith(recovery, index));
        if (problem != null) {
            fatal.accept(problem);
        }
        return problem == null;
    }

    private static String problem(Judgement judgement) {
        try {
            return judgement.problem();
        } catch (IOException e) {
            return "cannot write the last known metadata position: " + e;
        }
    }

    @Override
    public synchronized void onOtherHistory(long index) {
        if (!ended) {
            ended = true;
            fatal.accept(problem(() -> {
                known.refused(known.last());
                return known.otherEntry(index, EntryAt.State.THERE);
            }));
        }
    }

    @Override
    public synchronized void onFailure(RuntimeException cause) {
        if (!ended) {
            fatal.accept("cannot follow the metadata log: " + cause);
        }
    }

    /**
     * Ends publishing. No image is published after this method has returned, since that would reopen logs that are
     * being closed.
     */
    synchronized void end() {
        ended = true;
    }
}
