package io.tidemark.broker.controllers.link;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.MonoTime;
import io.tidemark.model.codec.AnswerParts;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.codec.RecordCodec;
import io.tidemark.model.codec.UnreadableException;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumQuery.PollAnswer;
import io.tidemark.node.MonoClock;
import io.tidemark.node.Threads;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftClientReply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the metadata log with long polls and applies it to the image. If a controller fails, the next one is polled
 * from the same index, because every controller sends committed entries only. Gaps between the indexes are normal.
 *
 * <p>The next controller may have been restored from older data. So it must first repeat the last entry that was
 * received, in the same answer as the new ones.
 *
 * <p>If {@link ImageCheck} finds that the image differs, a controller's image takes the place of the next entries.
 */
final class RecordFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecordFollower.class);
    private static final int MAX_BYTES = 1024 * 1024;
    private static final int RETRY_MS = 20;
    private static final int MAX_RETRY_MS = 500;
    private static final int CLOSE_MS = 3_000;
    /**
     * The interval between polls where long polls are not possible: over netty, a waiting request would occupy a thread
     * of the controller.
     */
    private static final int SHORT_POLL_MS = 50;

    private final LeaderGuess leader;
    private final QuorumCaller caller;
    private final ImageCheck check;
    private final MetadataListener listener;
    private final ScheduledThreadPoolExecutor thread;
    private final boolean longPolls;
    private final int pollMs;

    /**
     * An idle quorum writes an empty entry every few seconds. So a controller without new entries for this long lags
     * behind, even if it names a leader.
     */
    private static final long STALE_AFTER_MS = 15_000;

    private ClusterImage image = ClusterImage.EMPTY;
    private MonoTime lastNews = MonoClock.SYSTEM.now();
    private long nextIndex;
    /** Position of the polled controller in the list of controllers, modulo the size of the list, which may change. */
    private int current;

    /** The last entry that was applied; null at the start and after a whole image. */
    private QuorumQuery.IndexedEntry last;
    /** True until the polled controller has repeated {@link #last}. */
    private boolean unconfirmed;

    private long knownQuorum = QuorumQuery.Poll.ANY_QUORUM;
    private int failures;
    /** The controllers whose failure was logged since the last news. Without a majority, each fails several times a second. */
    private final Set<Integer> named = new HashSet<>();

    RecordFollower(LinkSettings settings, LeaderGuess leader, ImageCheck check, MetadataListener listener) {
        this.check = check;
        this.leader = leader;
        this.listener = listener;
        this.longPolls = settings.rpc() == QuorumRpc.GRPC;
        this.pollMs = settings.pollMs();
        // Distributes the brokers over the controllers.
        this.current =
                Math.floorMod(settings.name().hashCode(), settings.voters().size());
        this.caller = new QuorumCaller(settings, "feed-calls", 2 * pollMs);
        this.thread = new ScheduledThreadPoolExecutor(1, Threads.daemon(settings.name() + "-feed"));
        this.thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        run(this::poll, 0);
    }

    private void poll() {
        List<QuorumVoter> voters = failures < leader.voters().size() ? leader.voters() : leader.contacts();
        QuorumVoter from = voters.get(Math.floorMod(current, voters.size()));
        QuorumQuery.Poll poll = new QuorumQuery.Poll(
                unconfirmed ? last.index() : nextIndex, longPolls ? pollMs : 0, MAX_BYTES, knownQuorum);
        caller.read(from, QueryCodec.encode(poll))
                .whenComplete((reply, failure) ->
                        run(() -> read(from, reply, failure, whole(from, answer -> polled(from, answer))), 0));
    }

    /** Decodes one kind of answer. */
    private interface Reader {
        void read(byte[] answer);
    }

    /**
     * Passes an answer to {@code reader}. After a failure of the controller another one is polled. If this version
     * cannot read the answer, the broker stops following the log.
     */
    private void read(QuorumVoter from, RaftClientReply reply, Throwable failure, Reader reader) {
        try {
            Throwable problem = failure != null ? failure : reply.getException();
            if (problem != null) {
                failed(from, problem);
            } else {
                reader.read(reply.getMessage().getContent().toByteArray());
            }
        } catch (UnreadableException e) {
            listener.onFailure(e);
        } catch (RuntimeException e) {
            failed(from, e);
        }
    }

    /** Returns a reader that passes an answer on once all its parts have arrived. */
    private Reader whole(QuorumVoter from, Reader reader) {
        return answer -> {
            AnswerParts parts = AnswerParts.of(answer);
            if (parts == null) {
                reader.read(answer);
            } else {
                LOG.info("controller {} sends {} bytes of metadata, in parts", from.id(), parts.size());
                readOn(from, parts, reader);
            }
        };
    }

    /**
     * Reads an answer that comes in several parts. If the controller fails meanwhile, the parts are dropped and the
     * next controller is polled from the same index.
     */
    private void readOn(QuorumVoter from, AnswerParts parts, Reader reader) {
        if (parts.complete()) {
            reader.read(parts.answer());
            return;
        }
        caller.read(from, QueryCodec.encode(parts.next()))
                .whenComplete((reply, failure) -> run(
                        () -> read(from, reply, failure, answer -> {
                            parts.add(answer);
                            readOn(from, parts, reader);
                        }),
                        0));
    }

    private void polled(QuorumVoter from, byte[] bytes) {
        PollAnswer answer = QueryCodec.decodePoll(bytes);
        if (!learn(answer.quorum())) {
            return;
        }
        Optional<QuorumVoter> source = answer.nextIndex() > nextIndex ? check.takeSource(from) : Optional.empty();
        if (source.isPresent()) {
            load(source.get());
        } else {
            answered(from, answer);
        }
    }

    /** Reads a controller's image. After a failure the entries are polled again, and their stamps lead here again. */
    private void load(QuorumVoter source) {
        Reader status = answer -> replace(QueryCodec.decodeStatus(answer).image());
        caller.read(source, QueryCodec.encode(new QuorumQuery.Status()))
                .whenComplete((reply, failure) -> run(() -> read(source, reply, failure, whole(source, status)), 0));
    }

    private void replace(ClusterImage loaded) {
        if (loaded.index() > image.index()) {
            LOG.info("loaded the metadata at index {} in place of this broker's own", loaded.index());
            ClusterImage before = image;
            image = loaded;
            nextIndex = loaded.index() + 1;
            last = null;
            unconfirmed = false;
            check.loaded(loaded);
            try {
                listener.onReplaced(before, loaded);
            } catch (RuntimeException e) {
                listener.onFailure(e);
                return;
            }
        }
        poll();
    }

    private void answered(QuorumVoter from, PollAnswer answer) {
        List<QuorumQuery.IndexedEntry> entries = answer.entries();
        if (unconfirmed && !entries.isEmpty()) {
            if (entries.get(0).index() != last.index()
                    || !Arrays.equals(entries.get(0).bytes(), last.bytes())) {
                listener.onOtherHistory(last.index());
                return;
            }
            unconfirmed = false;
            entries = entries.subList(1, entries.size());
        }
        boolean news = answer.image() != null || !entries.isEmpty();
        try {
            take(answer, entries);
        } catch (RuntimeException e) {
            LOG.error("cannot apply the metadata log after index {}", image.index(), e);
            listener.onFailure(e);
            return;
        }
        failures = 0;
        MonoTime now = MonoClock.SYSTEM.now();
        if (news) {
            lastNews = now;
            named.clear();
        } else if (now.since(lastNews) > STALE_AFTER_MS) {
            LOG.info(
                    "controller {} has sent no new metadata for {} ms, trying another one",
                    from.id(),
                    now.since(lastNews));
            lastNews = now;
            nextController();
            run(this::poll, RETRY_MS);
            return;
        }
        if (answer.leaderId() >= 0) {
            leader.suggest(answer.leaderId());
        } else if (!news) {
            // The controller knows no leader: it may be cut off from the others, or an election may be under way.
            nextController();
            run(this::poll, RETRY_MS);
            return;
        }
        run(this::poll, longPolls || news ? 0 : SHORT_POLL_MS);
    }

    /**
     * Takes over the present list of controllers, so that new ones are polled and removed ones are not. Returns false
     * if this broker's metadata belongs to a history that the quorum no longer has.
     */
    private boolean learn(QuorumQuery.QuorumIdentity quorum) {
        if (quorum == null) {
            return true;
        }
        if (!listener.onRecovery(quorum.recovery(), image.index())) {
            return false;
        }
        if (!quorum.members().isEmpty()) {
            List<QuorumVoter> told = QuorumVoter.parseList(String.join(",", quorum.members()));
            if (!told.equals(leader.voters())) {
                LOG.info("the controllers of this cluster are {}", told);
                leader.update(told);
            }
        }
        knownQuorum = quorum.key();
        return true;
    }

    private void nextController() {
        current++;
        unconfirmed = last != null;
    }

    private void take(PollAnswer answer, List<QuorumQuery.IndexedEntry> fresh) {
        ClusterImage before = image;
        if (answer.image() != null) {
            // The controller has purged the last entry, so it cannot repeat it.
            last = null;
            unconfirmed = false;
            if (answer.image().index() > before.index()) {
                LOG.info(
                        "received a snapshot of the metadata at index {}; the index before was {}",
                        answer.image().index(),
                        before.index());
                image = answer.image();
                check.trail().restart(image);
                listener.onImage(before, image, null);
            }
        } else if (!fresh.isEmpty()) {
            List<MetadataListener.IndexedEntry> entries = new ArrayList<>(fresh.size());
            for (QuorumQuery.IndexedEntry indexed : fresh) {
                MetadataEntry entry = RecordCodec.decode(indexed.bytes());
                image = check.trail().apply(image, indexed.index(), entry);
                entries.add(new MetadataListener.IndexedEntry(indexed.index(), entry, indexed.bytes()));
            }
            last = fresh.getLast();
            listener.onImage(before, image, entries);
            check.applied(caller, leader.voters());
        }
        nextIndex = Math.max(nextIndex, answer.nextIndex());
    }

    private void failed(QuorumVoter from, Throwable problem) {
        failures++;
        boolean lasting = failures % 100 == 0;
        if (named.add(from.id()) || lasting) {
            LOG.info(
                    "controller {} does not send metadata ({}), trying another one{}",
                    from,
                    problem.toString(),
                    lasting ? ". If all controllers have new addresses, restart this broker with them" : "");
        }
        nextController();
        // Try the other controllers without delay, then slow down.
        int rounds = failures / leader.voters().size();
        run(this::poll, rounds == 0 ? 0 : Math.min(MAX_RETRY_MS, RETRY_MS * rounds));
    }

    private void run(Runnable task, long delayMs) {
        try {
            thread.schedule(task, delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("closing");
        }
    }

    @Override
    public void close() {
        thread.shutdown();
        caller.close();
        try {
            // The listener may be writing to the data directory, which closes next.
            if (!thread.awaitTermination(CLOSE_MS, TimeUnit.MILLISECONDS)) {
                LOG.warn("the last metadata is not applied after {} ms; the shutdown goes on", CLOSE_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
