package io.tidemark.broker.controllers.link;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.MonoTime;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.codec.StampCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.Stamp;
import io.tidemark.model.metadata.StampTrail;
import io.tidemark.model.metadata.Verdict;
import io.tidemark.node.MonoClock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftClientReply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether this broker's image differs from that of a majority of the controllers. A stamp that
 * differs does not prove it, because the active controller may be the wrong one. Thread-safe.
 */
public final class ImageCheck {
    private static final Logger LOG = LoggerFactory.getLogger(ImageCheck.class);

    /** The least time between two rounds of questions, milliseconds. */
    private static final long ROUND_MS = 500;

    private final StampTrail trail = new StampTrail();
    private LongConsumer outvoted = at -> {};
    private boolean asking;
    /** Null before the first round. */
    private MonoTime asked;

    private Verdict verdict = Verdict.CONFIRMED;
    private long index;
    /** The controllers whose image may replace this broker's; empty unless it is outvoted. */
    private List<QuorumVoter> sources = List.of();

    private boolean reported;
    private long loads;

    /** Sets the receiver of the index at which a majority has outvoted this broker. It must not block. */
    public synchronized void onOutvoted(LongConsumer receiver) {
        outvoted = receiver;
    }

    public StampTrail trail() {
        return trail;
    }

    /** Called after entries were applied. Asks the controllers if the last stamp differs; does not block. */
    synchronized void applied(QuorumCaller caller, List<QuorumVoter> voters) {
        StampTrail.Comparison compared = trail.latest();
        if (!compared.differs()) {
            if (sources.isEmpty()) {
                verdict = Verdict.CONFIRMED;
                reported = false;
            }
            return;
        }
        MonoTime now = MonoClock.SYSTEM.now();
        if (asking || asked != null && now.since(asked) < ROUND_MS) {
            return;
        }
        asking = true;
        asked = now;
        byte[] question = QueryCodec.encode(new QuorumQuery.Compare(compared.own()));
        Map<Integer, Long> answers = new ConcurrentHashMap<>();
        long loadsBefore = loads;
        CompletableFuture.allOf(voters.stream()
                        .map(voter -> caller.read(voter, question)
                                .thenApply(ImageCheck::stamp)
                                .thenAccept(stamp -> stamp.ifPresent(one -> answers.put(voter.id(), one.digest()))))
                        .toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, failure) -> judge(compared, voters, answers, loadsBefore));
    }

    /** Throws if the controller has refused the question; it then has no vote. */
    private static Optional<Stamp> stamp(RaftClientReply reply) {
        return reply.getException() != null
                ? Optional.empty()
                : Optional.of(StampCodec.decodeAnswer(
                                reply.getMessage().getContent().toByteArray()))
                        .filter(Stamp::isKnown);
    }

    private synchronized void judge(
            StampTrail.Comparison compared, List<QuorumVoter> voters, Map<Integer, Long> answers, long loadsBefore) {
        asking = false;
        if (loads != loadsBefore) {
            // The answers concern an image that has been replaced since.
            return;
        }
        Set<Integer> members = voters.stream().map(QuorumVoter::id).collect(Collectors.toSet());
        verdict = Verdict.of(compared, members, answers);
        index = compared.own().index();
        Set<Integer> majority = verdict == Verdict.OUTVOTED ? Verdict.majority(members, answers) : Set.of();
        sources = voters.stream().filter(voter -> majority.contains(voter.id())).toList();
        if (!sources.isEmpty() && !reported) {
            reported = true;
            LOG.error(
                    "this broker held other metadata at index {} than the controllers {}, and loads a new image. This is"
                            + " a fault of Tidemark or of the machine: report it with this log",
                    index,
                    majority);
            outvoted.accept(index);
        }
    }

    /**
     * Returns the controller from which to load a new image, preferably {@code polled}; empty if none is needed. Each
     * round of questions allows one attempt.
     */
    synchronized Optional<QuorumVoter> takeSource(QuorumVoter polled) {
        Optional<QuorumVoter> source = sources.contains(polled)
                ? Optional.of(polled)
                : sources.stream().findFirst();
        sources = List.of();
        return source;
    }

    /** Called when that image from a source has replaced this broker's. */
    synchronized void loaded(ClusterImage image) {
        trail.restart(image);
        reported = false;
        loads++;
        sources = List.of();
        verdict = Verdict.CONFIRMED;
    }

    /** The number of images that this broker has loaded because its own differed. */
    public synchronized long loads() {
        return loads;
    }

    /** Returns a line if this broker has loaded such an image since it started. */
    public synchronized Optional<String> warning() {
        return loads == 0
                ? Optional.empty()
                : Optional.of("its broker held other metadata than the controllers, and has loaded a new image: report"
                        + " that with its log, and check the machine's memory. A restart ends this warning");
    }

    /** Returns a line if this broker's image differs from a controller's and is not replaced yet. */
    public synchronized Optional<String> problem() {
        String held = "it held other metadata at index " + index + " than ";
        return switch (verdict) {
            case OUTVOTED ->
                Optional.of(held + "the controllers, and loads a new image once a majority of them answers: start"
                        + " the controllers that are down");
            case DISPUTED ->
                Optional.of(held + "a controller, and no majority of the controllers agrees: start those that are"
                        + " down (docs/operating/controllers.md)");
            case CONFIRMED, OPEN -> Optional.empty();
        };
    }
}
