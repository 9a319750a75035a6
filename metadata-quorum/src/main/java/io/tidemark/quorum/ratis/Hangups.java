package io.tidemark.quorum.ratis;

import io.tidemark.model.codec.SpeakingBroker;
import io.tidemark.model.codec.UnreadableException;
import io.tidemark.quorum.core.ProcessWatch.Line;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Reports the end of the calls that carry heartbeats: those of a broker, and those of the active controller. The kernel
 * ends them abruptly and at once when a process dies. A live process may lose a connection too, so this is only a hint.
 * Also reports each controller that tests its connection to this one, as it does after its restart.
 */
final class Hangups implements ServerInterceptor {
    private volatile BiConsumer<Integer, Line> ofBroker = (broker, line) -> {};
    private volatile Consumer<RaftPeerId> ofLeader = leader -> {};
    private volatile Consumer<RaftPeerId> ofTest = controller -> {};

    /** The call on which each broker has spoken last. The end of an earlier one says nothing about the broker. */
    private final Map<Integer, Call<?>> latest = new ConcurrentHashMap<>();

    /** The listeners are called on threads of the transport. */
    void reportTo(BiConsumer<Integer, Line> broker, Consumer<RaftPeerId> leader, Consumer<RaftPeerId> test) {
        ofBroker = broker;
        ofLeader = leader;
        ofTest = test;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new Call<>(next.startCall(call, headers));
    }

    private final class Call<Q> extends SimpleForwardingServerCallListener<Q> {
        /** Empty until a message shows that this call carries a broker's heartbeats. */
        private OptionalInt broker = OptionalInt.empty();
        /** Empty until a message shows that this call carries those of the active controller. */
        private ByteString leader = ByteString.EMPTY;

        Call(ServerCall.Listener<Q> next) {
            super(next);
        }

        @Override
        public void onMessage(Q message) {
            if (message instanceof AppendEntriesRequestProto append && leader.isEmpty()) {
                leader = append.getServerRequest().getRequestorId();
            } else if (message instanceof RaftClientRequestProto request && request.hasRead() && broker.isEmpty()) {
                broker = speaker(request);
            } else if (message instanceof RequestVoteRequestProto vote
                    && vote.getPreVote()
                    && vote.getCandidateLastEntry().equals(TermIndexProto.getDefaultInstance())) {
                ofTest.accept(RaftPeerId.valueOf(vote.getServerRequest().getRequestorId()));
            }
            if (broker.isPresent()) {
                latest.put(broker.getAsInt(), this);
                ofBroker.accept(broker.getAsInt(), Line.OPEN);
            }
            super.onMessage(message);
        }

        @Override
        public void onHalfClose() {
            ended(Line.CLOSED);
            super.onHalfClose();
        }

        @Override
        public void onComplete() {
            ended(Line.CLOSED);
            super.onComplete();
        }

        @Override
        public void onCancel() {
            ended(Line.HUNG_UP);
            if (!leader.isEmpty()) {
                ofLeader.accept(RaftPeerId.valueOf(leader));
            }
            super.onCancel();
        }

        private void ended(Line line) {
            if (broker.isPresent() && latest.remove(broker.getAsInt(), this)) {
                ofBroker.accept(broker.getAsInt(), line);
            }
        }
    }

    private static OptionalInt speaker(RaftClientRequestProto request) {
        try {
            return SpeakingBroker.ofQuery(request.getMessage().getContent().asReadOnlyByteBuffer());
        } catch (UnreadableException e) {
            // The state machine answers with the error.
            return OptionalInt.empty();
        }
    }
}
