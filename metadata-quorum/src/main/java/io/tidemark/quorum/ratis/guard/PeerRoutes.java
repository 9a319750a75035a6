package io.tidemark.quorum.ratis.guard;

import io.tidemark.node.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.util.PeerProxyMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and sets the address to which a server sends its calls for another controller. Ratis keeps the first address
 * that it gets for an id until the process ends. It has no method that replaces one, so this class uses the private
 * members of {@link PeerProxyMap}. Thread-safe.
 */
public final class PeerRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(PeerRoutes.class);

    private static final Field PEERS;
    private static final Field RESET_LOCK;
    private static final Constructor<?> NEW_ENTRY;
    private static final Method GET_PEER;
    private static final Method TAKE_CONNECTION;

    static {
        try {
            Class<?> entry = Class.forName(PeerProxyMap.class.getName() + "$PeerAndProxy");
            PEERS = opened(PeerProxyMap.class.getDeclaredField("peers"));
            RESET_LOCK = opened(PeerProxyMap.class.getDeclaredField("resetLock"));
            NEW_ENTRY = opened(entry.getDeclaredConstructor(PeerProxyMap.class, RaftPeer.class));
            GET_PEER = opened(entry.getDeclaredMethod("getPeer"));
            TAKE_CONNECTION = opened(entry.getDeclaredMethod("setNullProxyAndClose"));
        } catch (ReflectiveOperationException e) {
            throw unknownRatis(e);
        }
    }

    private final PeerProxyMap<?> proxies;

    public PeerRoutes(RaftServer server) {
        proxies = ((RaftServerRpcWithProxy<?, ?>) server.getServerRpc()).getProxies();
    }

    /** Returns the address in use for that controller; empty if the server has none. */
    public Optional<String> address(RaftPeerId id) {
        try {
            synchronized (RESET_LOCK.get(proxies)) {
                Object entry = entries().get(id);
                return entry == null ? Optional.empty() : Optional.of(((RaftPeer) GET_PEER.invoke(entry)).getAddress());
            }
        } catch (ReflectiveOperationException e) {
            throw unknownRatis(e);
        }
    }

    /** Sends all later calls for that controller to its address. Does not block. */
    public void use(RaftPeer peer) {
        if (address(peer.getId()).equals(Optional.of(peer.getAddress()))) {
            return;
        }
        try {
            synchronized (RESET_LOCK.get(proxies)) {
                Object former = entries().put(peer.getId(), NEW_ENTRY.newInstance(proxies, peer));
                if (former != null) {
                    ((Optional<?>) TAKE_CONNECTION.invoke(former)).ifPresent(open -> closeLater((Closeable) open));
                }
            }
        } catch (ReflectiveOperationException e) {
            throw unknownRatis(e);
        }
    }

    @SuppressWarnings("unchecked")
    private Map<RaftPeerId, Object> entries() throws IllegalAccessException {
        return (Map<RaftPeerId, Object>) PEERS.get(proxies);
    }

    /** Closing a connection to a silent peer blocks for seconds. */
    private static void closeLater(Closeable connection) {
        Threads.daemon("controller-route-closing")
                .newThread(() -> {
                    try {
                        connection.close();
                    } catch (IOException e) {
                        LOG.debug("cannot close the connection to a former address", e);
                    }
                })
                .start();
    }

    private static <T extends AccessibleObject> T opened(T member) {
        member.setAccessible(true);
        return member;
    }

    private static IllegalStateException unknownRatis(ReflectiveOperationException e) {
        return new IllegalStateException("this version of Ratis has another PeerProxyMap; adapt PeerRoutes", e);
    }
}
