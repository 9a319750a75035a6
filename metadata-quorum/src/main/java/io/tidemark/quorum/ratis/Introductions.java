package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumVoter;
import io.tidemark.node.Threads;
import io.tidemark.quorum.ratis.guard.AddressedCalls;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.SpanContextProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.ProtoUtils;

/**
 * Asks who listens at an address, and tells that controller the address of this one. Also answers such questions.
 *
 * <p>The question is a pre-vote that nobody can win, with the address in its field for traces. So it needs no metadata
 * level: a controller of release 0.5 refuses the vote under its own id, which is the answer. With TLS a controller can
 * ask only under the id in its certificate ({@link Roles}).
 */
final class Introductions implements AddressedCalls.Questions {
    private static final String ADDRESS = "tidemark.address";
    private static final String PROCESS = "tidemark.process";

    /** Older than every entry. {@link Hangups} would take an empty one for the greeting after a restart. */
    private static final TermIndexProto NO_LOG =
            TermIndexProto.newBuilder().setTerm(0).setIndex(1).build();

    /** A busy machine may need more than one timeout for a TLS handshake. */
    private static final int TIMEOUTS_PER_CONNECTION = 4;

    /** Names the kind of listener at an address. */
    enum Kind {
        THIS_PROCESS,
        /** Another process of this cluster. */
        CONTROLLER,
        /** The port is closed, the name is unknown, or the process is no controller of this cluster. */
        NOBODY,
        /** The machine may be gone, or the process may be paused. */
        SILENCE
    }

    /** @param id null unless a controller has answered */
    record Answer(Kind kind, RaftPeerId id) {}

    private final QuorumVoter self;
    private final String process = UUID.randomUUID().toString();
    private final Map<RaftPeerId, String> announced = new ConcurrentHashMap<>();
    /** Used by {@link #ask} only. */
    private final Map<String, Integer> timeouts = new HashMap<>();

    private volatile boolean askedItself;
    private volatile Runnable onNews = () -> {};

    Introductions(QuorumVoter self) {
        this.self = self;
    }

    /** The listener is called on a thread of the transport when a member has named another address than before. */
    void reportTo(Runnable listener) {
        onNews = listener;
    }

    /** Returns the address that a process with this member's id has last named as its own. */
    Optional<String> announced(RaftPeerId member) {
        return Optional.ofNullable(announced.get(member));
    }

    /** Blocks for up to a second. Must be called on one thread. */
    Answer ask(RaftServer.Division division, String address) {
        // An id of its own gives the address a connection of its own.
        RaftPeerId connection = RaftPeerId.valueOf("at " + address);
        RaftServerRpc transport = division.getRaftServer().getServerRpc();
        transport.addRaftPeers(List.of(
                RaftPeer.newBuilder().setId(connection).setAddress(address).build()));
        askedItself = false;
        try {
            RaftRpcReplyProto reply =
                    transport.requestVote(question(division, connection)).getServerReply();
            return new Answer(
                    askedItself ? Kind.THIS_PROCESS : Kind.CONTROLLER, RaftPeerId.valueOf(reply.getReplyId()));
        } catch (IOException | RuntimeException e) {
            boolean silent = e instanceof TimeoutIOException
                    || Status.fromThrowable(e).getCode() == Status.Code.DEADLINE_EXCEEDED;
            if (!silent || timeouts.merge(address, 1, Integer::sum) % TIMEOUTS_PER_CONNECTION == 0) {
                // The transport would wait ever longer before it connects again. Closing can block for seconds.
                Threads.daemon("controller-" + self.id() + "-addresses-closing")
                        .newThread(() -> transport.handleException(connection, e, true))
                        .start();
            }
            return new Answer(silent ? Kind.SILENCE : Kind.NOBODY, null);
        }
    }

    private RequestVoteRequestProto question(RaftServer.Division division, RaftPeerId connection) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(PreVote.header(division, division.getId(), connection).toBuilder()
                        .setSpanContext(SpanContextProto.newBuilder()
                                .putContext(ADDRESS, self.address())
                                .putContext(PROCESS, process)))
                .setCandidateLastEntry(NO_LOG)
                .setPreVote(true)
                .build();
    }

    @Override
    public RequestVoteReplyProto answer(RaftServer server, RequestVoteRequestProto request) throws IOException {
        RaftRpcRequestProto header = request.getServerRequest();
        Map<String, String> told = header.getSpanContext().getContextMap();
        if (!told.containsKey(ADDRESS)) {
            return null;
        }
        // Throws for the group of another cluster.
        RaftServer.Division division = server.getDivision(ProtoUtils.toRaftGroupId(header.getRaftGroupId()));
        RaftPeerId sender = RaftPeerId.valueOf(header.getRequestorId());
        if (process.equals(told.get(PROCESS))) {
            askedItself = true;
        } else if (division.getRaftConf().getPeer(sender) != null) {
            note(sender, told.get(ADDRESS));
        }
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRequestorId(header.getRequestorId())
                        .setReplyId(server.getId().toByteString())
                        .setRaftGroupId(header.getRaftGroupId())
                        .setCallId(header.getCallId()))
                .build();
    }

    private void note(RaftPeerId member, String address) throws IOException {
        try {
            // Every node must be able to read an address that may get into the log.
            if (QuorumVoter.parseList(member + "@" + address).size() != 1) {
                throw new IllegalArgumentException("expected one address");
            }
        } catch (IllegalArgumentException e) {
            throw new IOException("controller " + member + " has named a wrong address: " + e.getMessage(), e);
        }
        if (!address.equals(announced.put(member, address))) {
            onNews.run();
        }
    }
}
