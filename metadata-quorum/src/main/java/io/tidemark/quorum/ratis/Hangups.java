package io.tidemark.quorum.ratis;

import io.tidemark.model.codec.SpeakingBroker;
import io.tidemark.model.codec.UnreadableException;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Reports the abrupt end of the calls that carry heartbeats: those of a broker, and those of the active controller. The
 * kernel ends them at once when a process dies. A live process may lose a connection too, so this is only a hint.
 */
final class Hangups implements ServerInterceptor {
    private volatile IntConsumer ofBroker = broker -> {};
    private volatile Consumer<RaftPeerId> ofLeader = leader -> {};

    /** The listeners are called on threads of the transport. */
    void reportTo(IntConsumer broker, Consumer<RaftPeerId> leader) {
        ofBroker = broker;
        ofLeader = leader;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            /** Null until a message shows whose heartbeats this call carries. */
            private Runnable report;

            @Override
            public void onMessage(Q message) {
                if (report == null) {
                    report = reportFor(message);
                }
                super.onMessage(message);
            }

            @Override
            public void onCancel() {
                if (report != null) {
                    report.run();
                }
                super.onCancel();
            }
        };
    }

    private Runnable reportFor(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            ByteString leader = append.getServerRequest().getRequestorId();
            return leader.isEmpty() ? null : () -> ofLeader.accept(RaftPeerId.valueOf(leader));
        }
        if (!(message instanceof RaftClientRequestProto request) || !request.hasRead()) {
            return null;
        }
        try {
            OptionalInt broker =
                    SpeakingBroker.ofQuery(request.getMessage().getContent().asReadOnlyByteBuffer());
            return broker.isEmpty() ? null : () -> ofBroker.accept(broker.getAsInt());
        } catch (UnreadableException e) {
            // The state machine answers with the error.
            return null;
        }
    }
}
