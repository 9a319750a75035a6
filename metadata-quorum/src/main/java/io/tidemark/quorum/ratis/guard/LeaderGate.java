package io.tidemark.quorum.ratis.guard;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Drops the active controller's messages while this controller stops. Ratis closes its port last, and logs an error
 * with a stack trace for each entry, heartbeat or snapshot that arrives before. Raft tolerates lost messages.
 */
public final class LeaderGate implements ServerInterceptor {
    /** A message may wait for a disk that hangs, and a stop must not. */
    private static final long LAST_MESSAGE_MS = 1_000;

    /** A message holds the read lock while Ratis handles it. */
    private final ReadWriteLock passing = new ReentrantReadWriteLock();

    private volatile boolean closed;

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServerCall.Listener<Q> ratis = next.startCall(call, headers);
        if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(
                call.getMethodDescriptor().getServiceName())) {
            return ratis;
        }
        return new SimpleForwardingServerCallListener<>(ratis) {
            @Override
            public void onMessage(Q message) {
                boolean ofLeader =
                        message instanceof AppendEntriesRequestProto || message instanceof InstallSnapshotRequestProto;
                passing.readLock().lock();
                try {
                    if (!ofLeader || !closed) {
                        super.onMessage(message);
                    }
                } finally {
                    passing.readLock().unlock();
                }
            }
        };
    }

    /** Returns when Ratis has handled the last message that has passed. */
    public void close() {
        closed = true;
        if (Uninterruptibles.tryLockUninterruptibly(passing.writeLock(), LAST_MESSAGE_MS, TimeUnit.MILLISECONDS)) {
            passing.writeLock().unlock();
        }
    }
}
