package io.tidemark.broker.controllers.link;

import io.tidemark.broker.controllers.QuorumMembership;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.MonoTime;
import io.tidemark.model.codec.BalanceCodec;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumQuery.Heartbeat;
import io.tidemark.model.metadata.QuorumQuery.HeartbeatAnswer;
import io.tidemark.model.metadata.QuorumQuery.MembersAnswer;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.node.ClusterClock;
import io.tidemark.tls.NodeIdentity;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The connection of a broker to the controllers. Commands, heartbeats and the metadata log have separate connections,
 * so that none waits for another.
 */
public final class QuorumLink implements QuorumPort, QuorumMembership, AutoCloseable {
    private static final int MAX_PROOFS = 3;

    private final LinkSettings settings;
    private final LeaderGuess leader;
    private final CommandSender commands;
    private final ImageCheck check = new ImageCheck();
    private RecordFollower follower;
    private HeartbeatSender heartbeats;
    /** Created for the first query. */
    private MembersReader members;

    private boolean closed;

    public QuorumLink(LinkSettings settings) {
        this.settings = settings;
        this.leader = new LeaderGuess(settings.voters());
        this.commands = new CommandSender(settings, leader);
    }

    @Override
    public CompletionStage<QuorumReply.Answer> submit(QuorumCommand command) {
        return commands.submit(command, false);
    }

    @Override
    public CompletionStage<QuorumReply.Answer> attempt(QuorumCommand command) {
        return commands.submit(command, true);
    }

    /** The controllers that this broker knows, the one that it takes for the active one first. */
    public List<QuorumVoter> controllers() {
        return Stream.concat(Stream.of(leader.current()), leader.voters().stream())
                .distinct()
                .toList();
    }

    @Override
    public CompletionStage<MembersAnswer> members() {
        return asking(MembersReader::read);
    }

    @Override
    public CompletionStage<Map<Integer, Integer>> voterLevels() {
        return asking(MembersReader::levels);
    }

    @Override
    public CompletionStage<BalanceReport> balance() {
        return asking(reader -> reader.askActive(new QuorumQuery.Balance())).thenApply(BalanceCodec::decodeReport);
    }

    /**
     * Exchanges readings of clocks with every controller. Does not block. The result is true as soon as most have answered,
     * and false if too many have failed to.
     */
    public CompletionStage<Boolean> compareClocks(int broker, ClusterClock clock) {
        return asking(reader -> reader.compareClocks(broker, clock)).exceptionally(closed -> false);
    }

    /** Reads the whole image of the active controller. Does not block. Fails if none answers in time. */
    public CompletionStage<ClusterImage> image() {
        return asking(MembersReader::image);
    }

    /** Returns the answer that {@link QuorumQuery.Load} describes. */
    public CompletionStage<Long> report(QuorumQuery.Load load) {
        return asking(reader -> reader.askActive(load)).thenApply(BalanceCodec::decodeWriteRate);
    }

    /**
     * Reads the entry that the active controller's log has at {@code index}. Does not block. Fails if no active
     * controller answers in time.
     */
    public CompletionStage<EntryAt> entryAt(long index) {
        return entryAt(index, MAX_PROOFS);
    }

    private CompletionStage<EntryAt> entryAt(long index, int proofs) {
        return asking(members -> members.entry(index))
                .thenCompose(entry -> entry.state() == EntryAt.State.BEYOND_END
                        ? proven(index, entry, proofs)
                        : CompletableFuture.completedFuture(entry));
    }

    /**
     * Verifies that the log really ends before {@code index}. A controller that was suspended, or is cut off from the
     * others, can believe for a while that it is the active one, and its log is shorter than theirs. Only a majority
     * can commit an entry, so the index of a new entry shows how long the log is.
     */
    private CompletionStage<EntryAt> proven(long index, EntryAt beyondEnd, int proofs) {
        return submit(new QuorumCommand.NoOp()).thenCompose(answer -> {
            if (answer.error() != ErrorCode.NONE) {
                return CompletableFuture.failedFuture(new IllegalStateException(
                        "the controllers refused to commit an entry for this broker: " + answer.error()));
            }
            if (answer.index() <= index) {
                return CompletableFuture.completedFuture(beyondEnd);
            }
            return proofs > 1
                    ? entryAt(index, proofs - 1)
                    : CompletableFuture.failedFuture(
                            new IllegalStateException("the controller that answered lags behind the others"));
        });
    }

    private synchronized <T> CompletionStage<T> asking(Function<MembersReader, CompletionStage<T>> question) {
        if (closed) {
            return CompletableFuture.failedFuture(new IllegalStateException("the link is closed"));
        }
        if (members == null) {
            members = new MembersReader(settings, leader::voters);
        }
        return question.apply(members);
    }

    /** Follows the metadata log from the beginning until {@link #close}. May be called once. */
    public synchronized void follow(MetadataListener listener) {
        if (!closed) {
            if (follower != null) {
                throw new IllegalStateException("the metadata is followed already");
            }
            follower = new RecordFollower(settings, leader, check, listener);
        }
    }

    /** Compares the image that {@link #follow} computes with that of the controllers. */
    public ImageCheck check() {
        return check;
    }

    /**
     * Sends heartbeats at the interval, the first one at once, until {@link #close}. May be called once.
     *
     * @param source returns the next heartbeat, or null to send none. Called on the heartbeat thread. Must not block.
     * @param listener receives each answer with the time at which its heartbeat was sent. Called on the heartbeat
     *     thread. Must not block.
     */
    public synchronized void heartbeats(Supplier<Heartbeat> source, BiConsumer<HeartbeatAnswer, MonoTime> listener) {
        if (!closed) {
            if (heartbeats != null) {
                throw new IllegalStateException("heartbeats are sent already");
            }
            heartbeats = new HeartbeatSender(settings, leader, source, listener);
        }
    }

    /** Sends an extra heartbeat: the broker has just registered, or begins to shut down. */
    public synchronized void heartbeatNow() {
        if (heartbeats != null) {
            heartbeats.now();
        }
    }

    /** True if too few controllers are running to elect an active one. May notice it late. */
    public boolean majorityAbsent() {
        return leader.majorityAbsent();
    }

    /** Closes all connections. Commands without an answer fail with an unknown outcome. */
    @Override
    public synchronized void close() {
        closed = true;
        if (heartbeats != null) {
            heartbeats.close();
        }
        if (follower != null) {
            follower.close();
        }
        if (members != null) {
            members.close();
        }
        commands.close();
        settings.identity().ifPresent(NodeIdentity::close);
    }
}
