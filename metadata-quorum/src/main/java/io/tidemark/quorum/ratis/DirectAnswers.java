package io.tidemark.quorum.ratis;

import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.metadata.QuorumQuery;
import org.apache.ratis.proto.RaftProtos.ClientMessageEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.LifeCycle;

/**
 * Answers two queries without Ratis, on the thread that receives them. Every other request goes on to Ratis, so all
 * refusals come from there.
 *
 * <p>Ratis would pass each <b>heartbeat</b> through two more pools of threads and add the progress of all controllers
 * to the answer, which is much of the work of an idle cluster. This class answers only if Ratis would: the request is
 * for this group, and this controller runs, leads and is ready. Brokers of any version read both kinds of answer.
 *
 * <p>Ratis would refuse a blank node's <b>question for the cluster's id</b>, because that node cannot name the group.
 */
final class DirectAnswers implements ServerInterceptor {
    private static final ByteString WHICH_CLUSTER = ByteString.copyFrom(QueryCodec.encode(new QuorumQuery.ClusterId()));

    /** A longer query is no heartbeat, and is not decoded here. */
    private static final int MOST_HEARTBEAT_BYTES = 128;

    private final QueryAnswers answers;

    /** Null until the server has started. */
    private volatile RaftServer.Division division;

    DirectAnswers(QueryAnswers answers) {
        this.answers = answers;
    }

    void started(RaftServer.Division started) {
        division = started;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!RaftClientProtocolServiceGrpc.SERVICE_NAME.equals(
                call.getMethodDescriptor().getServiceName())) {
            return next.startCall(call, headers);
        }
        SharedCall<Q, A> shared = new SharedCall<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(shared, headers)) {
            @Override
            @SuppressWarnings("unchecked")
            public void onMessage(Q message) {
                RaftClientReplyProto reply = answer((RaftClientRequestProto) message);
                if (reply == null) {
                    super.onMessage(message);
                } else {
                    shared.sendMessage((A) reply);
                    shared.request(1);
                }
            }
        };
    }

    /** Returns null if the request is left to Ratis. */
    private RaftClientReplyProto answer(RaftClientRequestProto request) {
        RaftRpcRequestProto header = request.getRpcRequest();
        ByteString query = request.getMessage().getContent();
        if (division != null && request.hasStaleRead() && query.equals(WHICH_CLUSTER)) {
            return reply(header, answers.clusterId());
        }
        if (!request.getRead().getPreferNonLinearizable()
                || request.getRead().getDummy()
                || query.size() > MOST_HEARTBEAT_BYTES
                || !answers.serves()
                || !leads(header.getRaftGroupId().getId())) {
            return null;
        }
        try {
            return QueryCodec.decodeQuery(query.toByteArray()) instanceof QuorumQuery.Heartbeat heartbeat
                    ? reply(header, QueryCodec.encode(answers.heartbeat(heartbeat)))
                    : null;
        } catch (RuntimeException e) {
            // The state machine meets the same failure, and answers with it.
            return null;
        }
    }

    private boolean leads(ByteString group) {
        if (division == null
                || !division.getMemberId().getGroupId().toByteString().equals(group)) {
            return false;
        }
        DivisionInfo info = division.getInfo();
        return info.getLifeCycleState() == LifeCycle.State.RUNNING && info.isLeader() && info.isLeaderReady();
    }

    private RaftClientReplyProto reply(RaftRpcRequestProto header, byte[] answer) {
        return RaftClientReplyProto.newBuilder()
                .setRpcReply(RaftRpcReplyProto.newBuilder()
                        .setRequestorId(header.getRequestorId())
                        .setReplyId(division.getId().toByteString())
                        .setRaftGroupId(header.getRaftGroupId())
                        .setCallId(header.getCallId())
                        .setSuccess(true))
                .setMessage(ClientMessageEntryProto.newBuilder().setContent(UnsafeByteOperations.unsafeWrap(answer)))
                .build();
    }

    /** Lets both Ratis and this class answer on one call, which is not thread-safe and takes its headers only once. */
    private static final class SharedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private boolean headersSent;
        private boolean closed;

        SharedCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!headersSent) {
                headersSent = true;
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A answer) {
            if (!closed) {
                sendHeaders(new Metadata());
                super.sendMessage(answer);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            closed = true;
            super.close(status, trailers);
        }
    }
}
