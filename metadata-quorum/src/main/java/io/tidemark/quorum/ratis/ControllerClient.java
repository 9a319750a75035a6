package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.codec.AnswerParts;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.SocketErrors;
import io.tidemark.tls.NodeIdentity;
import io.tidemark.tls.Operator;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.TimeDuration;

/** Sends read requests to one controller, active or not, without retries. */
public final class ControllerClient implements Closeable {
    private final QuorumVoter controller;
    private final String clusterId;
    private final Optional<NodeIdentity> identity;
    private final RaftClient client;

    /**
     * Creates the client of a tool, which speaks as the {@link Operator} of this process.
     *
     * @param timeoutMs time that an answer may take, milliseconds
     */
    public ControllerClient(
            QuorumVoter controller, List<QuorumVoter> all, String clusterId, QuorumRpc rpc, long timeoutMs)
            throws IOException {
        this(controller, all, clusterId, rpc, Operator.current().identity(), timeoutMs);
    }

    /** @param identity empty for a plain port */
    ControllerClient(
            QuorumVoter controller,
            List<QuorumVoter> all,
            String clusterId,
            QuorumRpc rpc,
            Optional<NodeIdentity> identity,
            long timeoutMs) {
        this.identity = identity;
        this.controller = controller;
        this.clusterId = clusterId;
        RaftProperties properties = RatisProperties.common(rpc);
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, TimeDuration.valueOf(timeoutMs, TimeUnit.MILLISECONDS));
        client = RaftClient.newBuilder()
                .setRaftGroup(RatisProperties.group(clusterId, all))
                .setProperties(properties)
                .setParameters(RatisProperties.parameters(identity))
                .build();
    }

    public QuorumVoter controller() {
        return controller;
    }

    /** Returns the encoded answer, which is read in parts if it is large. Throws IOException if there is none. */
    public byte[] ask(QuorumQuery query) throws IOException {
        byte[] answer = askOnce(query, 0);
        AnswerParts parts = AnswerParts.of(answer);
        if (parts == null) {
            return answer;
        }
        while (!parts.complete()) {
            parts.add(askOnce(parts.next(), 0));
        }
        return parts.answer();
    }

    private byte[] askOnce(QuorumQuery query, long committed) throws IOException {
        try {
            return send(query, committed);
        } catch (IOException e) {
            // The explanation has no cause, because callers print the message of the root cause.
            throw TlsFailures.explain(controller, identity, e)
                    .map(IOException::new)
                    .orElse(e);
        }
    }

    /** Returns the status also of a controller that has committed nothing; null if it has too much for one answer. */
    QuorumQuery.StatusAnswer smallStatus() throws IOException {
        byte[] answer = send(new QuorumQuery.Status(), -1);
        return AnswerParts.of(answer) == null ? QueryCodec.decodeStatus(answer) : null;
    }

    /**
     * Returns the id of the controller's cluster, which may differ from this client's. A controller with
     * {@code quorum.rpc=netty} only confirms this client's id, or throws GroupMismatchException.
     */
    String clusterId() throws IOException {
        try {
            return QueryCodec.decodeClusterId(askOnce(new QuorumQuery.ClusterId(), -1));
        } catch (QueryCodec.QueryFailedException unknownQuery) {
            return clusterId;
        }
    }

    private byte[] send(QuorumQuery query, long committed) throws IOException {
        RaftClientReply reply = client.getClientRpc()
                .sendRequest(RaftClientRequest.newBuilder()
                        .setClientId(client.getId())
                        .setServerId(RaftPeerId.valueOf(Integer.toString(controller.id())))
                        .setGroupId(client.getGroupId())
                        .setCallId(CallId.getAndIncrement())
                        .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(QueryCodec.encode(query))))
                        .setType(RaftClientRequest.staleReadRequestType(committed))
                        .build());
        if (!reply.isSuccess()) {
            throw reply.getException();
        }
        return reply.getMessage().getContent().toByteArray();
    }

    /** True if that {@link #firstLine} says that no process listens at the controller's address. */
    public static boolean isClosedPort(String problem) {
        return problem.contains("Connection refused");
    }

    /** Returns the root cause in one line. */
    public static String firstLine(Throwable problem) {
        Throwable root = problem;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String text = root.getMessage() == null ? root.toString() : root.getMessage();
        return SocketErrors.plain(text).lines().findFirst().orElse(root.toString());
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
