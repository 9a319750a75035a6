package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.codec.CommandCodec;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.codec.QueryCodec.QueryFailedException;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumQuery.MembersAnswer;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.node.OtherClusterException;
import io.tidemark.node.Threads;
import io.tidemark.tls.NodeIdentity;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.TimeDuration;

/**
 * Finds the active controller and sends requests to it: asks the known controllers one after another, and learns of
 * others from their answers. Sends each request once; the caller must know what a lost answer means. Not thread-safe.
 */
final class ActingController implements Closeable {
    private static final long ANSWER_MS = 2_000;
    private static final long RETRY_MS = 100;

    /** The answer to a change may take this long. The caller then looks for the active controller again. */
    private static final long CHANGE_MS = 5_000;

    /** A busy machine may need more than one {@link #ANSWER_MS} for a TLS handshake. */
    private static final int FAILURES_PER_CONNECTION = 3;

    private final Map<QuorumVoter, Integer> failures = new HashMap<>();
    private final Set<QuorumVoter> known;
    private final String clusterId;
    private final RaftClient questions;
    private final RaftClient changes;
    private final boolean tool;
    private final Optional<NodeIdentity> identity;

    /** The controller that has last answered {@link #members}. It receives all other requests. */
    private QuorumVoter active;

    /**
     * @param known some controllers of the quorum
     * @param tool true if failures of TLS are explained for the user of a tool ({@link TlsFailures})
     */
    ActingController(
            List<QuorumVoter> known, String clusterId, QuorumRpc rpc, Optional<NodeIdentity> identity, boolean tool) {
        this.tool = tool;
        this.known = new LinkedHashSet<>();
        this.clusterId = clusterId;
        this.identity = identity;
        this.questions = client(known, clusterId, rpc, identity, ANSWER_MS);
        this.changes = client(known, clusterId, rpc, identity, CHANGE_MS);
        known.forEach(this::know);
    }

    private static RaftClient client(
            List<QuorumVoter> known, String clusterId, QuorumRpc rpc, Optional<NodeIdentity> identity, long timeoutMs) {
        RaftProperties properties = RatisProperties.common(rpc);
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, TimeDuration.valueOf(timeoutMs, TimeUnit.MILLISECONDS));
        return RaftClient.newBuilder()
                .setRaftGroup(RatisProperties.group(clusterId, known))
                .setProperties(properties)
                .setParameters(RatisProperties.parameters(identity))
                .build();
    }

    /**
     * Returns the members as the active controller sees them. Throws IOException if no active controller is found in
     * time, and {@link OtherClusterException} at once if most of the controllers belong to another cluster.
     *
     * @param patienceMs how long to look for an active controller, milliseconds
     */
    MembersAnswer members(long patienceMs) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(patienceMs);
        Map<QuorumVoter, Exception> problems = new LinkedHashMap<>();
        Set<QuorumVoter> others = new LinkedHashSet<>();
        do {
            problems.clear();
            others.clear();
            for (QuorumVoter controller = next(problems); controller != null; controller = next(problems)) {
                try {
                    MembersAnswer members = ask(controller);
                    active = controller;
                    members.voters()
                            .forEach(member -> know(QuorumVoter.parseList(member.id() + "@" + member.address())
                                    .get(0)));
                    return members;
                } catch (IOException | QueryFailedException e) {
                    problems.put(controller, e);
                    learnFrom(e);
                    renewIfUseless(controller, e);
                    if (e instanceof GroupMismatchException) {
                        others.add(controller);
                    }
                }
            }
            OtherClusterException.check(known, others, clusterId);
            pause();
        } while (System.nanoTime() - deadline < 0);
        List<String> reasons = new ArrayList<>();
        problems.forEach((controller, problem) -> {
            Optional<String> cure = tool ? TlsFailures.explain(controller, identity, problem) : Optional.empty();
            reasons.add(
                    "controller " + controller.id() + ": " + cure.orElseGet(() -> ControllerClient.firstLine(problem)));
        });
        boolean certain = problems.values().stream().allMatch(ActingController::provesItIsNotActive);
        throw new IOException((certain ? "there is no active controller (" : "no active controller answered (")
                + String.join("; ", reasons) + ")");
    }

    /** Returns a controller that was not asked in this round, or null. Answers add controllers during a round. */
    private QuorumVoter next(Map<QuorumVoter, Exception> asked) {
        return Stream.concat(Stream.ofNullable(active), known.stream())
                .filter(controller -> !asked.containsKey(controller))
                .findFirst()
                .orElse(null);
    }

    private static boolean provesItIsNotActive(Exception problem) {
        return problem instanceof NotLeaderException
                || ControllerClient.isClosedPort(ControllerClient.firstLine(problem));
    }

    /**
     * Only a new connection finds a controller whose machine was replaced, and the transport waits ever longer before
     * it tries a closed port again. Closing the old connection blocks for seconds.
     */
    private void renewIfUseless(QuorumVoter controller, Exception problem) {
        boolean useless = problem instanceof TimeoutIOException
                || ControllerClient.isClosedPort(ControllerClient.firstLine(problem));
        if (useless && failures.merge(controller, 1, Integer::sum) % FAILURES_PER_CONNECTION == 0) {
            for (RaftClient client : List.of(questions, changes)) {
                Threads.daemon("quorum-admin-closing")
                        .newThread(() -> client.getClientRpc().handleException(connection(controller), problem, true))
                        .start();
            }
        }
    }

    private MembersAnswer ask(QuorumVoter controller) throws IOException {
        byte[] query = QueryCodec.encode(new QuorumQuery.Members());
        return QueryCodec.decodeMembers(ask(controller, query, RaftClientRequest.readRequestType(true)));
    }

    /** Makes one attempt; throws IOException if the command does not reach the log. */
    QuorumReply submit(QuorumCommand command) throws IOException {
        return CommandCodec.decodeAnswer(
                        ask(active, CommandCodec.encode(command), RaftClientRequest.writeRequestType()))
                .reply();
    }

    private byte[] ask(QuorumVoter controller, byte[] content, RaftClientRequest.Type type) throws IOException {
        RaftClientReply reply = questions
                .getClientRpc()
                .sendRequest(RaftClientRequest.newBuilder()
                        .setClientId(questions.getId())
                        .setServerId(connection(controller))
                        .setGroupId(questions.getGroupId())
                        .setCallId(CallId.getAndIncrement())
                        .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(content)))
                        .setType(type)
                        .build());
        if (!reply.isSuccess()) {
            throw reply.getException();
        }
        return reply.getMessage().getContent().toByteArray();
    }

    /** Learns the address of the active controller from a failed request, if the answer names one. */
    private void learnFrom(Exception problem) {
        if (problem instanceof NotLeaderException notLeader && notLeader.getSuggestedLeader() != null) {
            RaftPeer leader = notLeader.getSuggestedLeader();
            know(QuorumVoter.parseList(leader.getId() + "@" + leader.getAddress())
                    .get(0));
        }
    }

    /** Adds a controller to those that are asked. */
    void know(QuorumVoter voter) {
        if (known.add(voter)) {
            List<RaftPeer> peer = List.of(RaftPeer.newBuilder()
                    .setId(connection(voter))
                    .setAddress(voter.address())
                    .build());
            questions.getClientRpc().addRaftPeers(peer);
            changes.getClientRpc().addRaftPeers(peer);
        }
    }

    /** Makes one attempt; throws IOException for every answer but success. */
    void change(SetConfigurationRequest.Arguments members) throws IOException {
        send(new SetConfigurationRequest(
                changes.getId(), connection(active), changes.getGroupId(), CallId.getAndIncrement(), members));
    }

    /** Makes one attempt; throws IOException for every answer but success. */
    void transfer(int successor) throws IOException {
        send(new TransferLeadershipRequest(
                changes.getId(),
                connection(active),
                changes.getGroupId(),
                CallId.getAndIncrement(),
                RatisProperties.peerId(successor),
                ANSWER_MS));
    }

    private void send(RaftClientRequest request) throws IOException {
        try {
            RaftClientReply reply = changes.getClientRpc().sendRequest(request);
            if (!reply.isSuccess()) {
                throw reply.getException();
            }
        } catch (IOException e) {
            if (Status.fromThrowable(e).getCode() == Status.Code.PERMISSION_DENIED) {
                throw new Attempts.Refused(ControllerClient.firstLine(e));
            }
            throw e;
        }
    }

    /** Ratis keeps the first address that it gets for an id, so each address of a controller needs an id of its own. */
    private static RaftPeerId connection(QuorumVoter controller) {
        return RaftPeerId.valueOf(controller.toString());
    }

    /** Waits between two attempts. */
    static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
    }

    @Override
    public void close() throws IOException {
        questions.close();
        changes.close();
    }
}
