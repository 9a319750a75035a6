package io.tidemark.quorum.ratis;

import com.sun.management.UnixOperatingSystemMXBean;
import io.tidemark.node.Complaints;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;

/**
 * Keeps the connections of a controller's port within a quarter of the process's file descriptors, because a controller
 * stops when its log cannot open a file. Beyond that it closes the oldest connection that does not speak gRPC, such as one
 * that a probe has left open. So such callers lock no node out. Thread-safe.
 */
final class ConnectionLimit {
    private final long most = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                    && system.getMaxFileDescriptorCount() > 0
            ? system.getMaxFileDescriptorCount() / 4
            : Long.MAX_VALUE;
    private final Set<Channel> oldestFirst = new LinkedHashSet<>();
    private final Complaints complaints = new Complaints();

    /** Counts a new connection until it closes. */
    @SuppressWarnings("FutureReturnValueIgnored") // nobody waits for a close
    synchronized void admit(Channel channel) {
        oldestFirst.add(channel);
        channel.closeFuture().addListener(closed -> forget(channel));
        if (oldestFirst.size() > most) {
            Channel surplus = oldestFirst.stream()
                    .filter(open -> open.pipeline().get(GrpcHttp2ConnectionHandler.class) == null)
                    .findFirst()
                    .orElse(channel);
            complaints.log("closed the connection of " + surplus.remoteAddress() + ": the controllers' port has " + most
                    + " connections already; find the caller that leaves them open, or raise ulimit -n");
            forget(surplus);
            surplus.close();
        }
    }

    private synchronized void forget(Channel channel) {
        oldestFirst.remove(channel);
    }
}
