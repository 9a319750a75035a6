package io.tidemark.config;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Gives all addresses of a host name, and puts those last that have failed lately. A name may have one for each zone or
 * for each version of IP, and any of them can be down. Thread-safe.
 */
public final class HostAddresses {
    /** Looks a name up; may block. */
    public interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private static final int MOST_FAILURES = 4_096;

    private final Resolver resolver;
    private final AtomicLong count = new AtomicLong();
    /** The number of the last failure of each address that had one. */
    private final Cache<InetSocketAddress, Long> failures =
            CacheBuilder.newBuilder().maximumSize(MOST_FAILURES).build();

    public HostAddresses() {
        this(InetAddress::getAllByName);
    }

    public HostAddresses(Resolver resolver) {
        this.resolver = resolver;
    }

    /** Returns at least one address, in the order in which to try them. Blocks unless the host is an address itself. */
    public List<InetSocketAddress> of(String host, int port) throws UnknownHostException {
        List<InetSocketAddress> all = Arrays.stream(resolver.resolve(host))
                .map(address -> new InetSocketAddress(address, port))
                .toList();
        Map<InetSocketAddress, Long> last = new HashMap<>(failures.getAllPresent(all));
        return all.stream()
                .sorted(Comparator.comparingLong(address -> last.getOrDefault(address, 0L)))
                .toList();
    }

    public void failed(InetSocketAddress address) {
        failures.put(address, count.incrementAndGet());
    }

    /**
     * Connects to the first address that accepts, and throws the failure of the first one if none does.
     *
     * @param timeoutMs for each attempt, and for each read of the socket
     */
    public Socket connect(String host, int port, int timeoutMs) throws IOException {
        IOException first = null;
        for (InetSocketAddress address : of(host, port)) {
            Socket socket = new Socket();
            try {
                socket.connect(address, timeoutMs);
                socket.setSoTimeout(timeoutMs);
                return socket;
            } catch (IOException e) {
                socket.close();
                failed(address);
                first = first == null ? e : first;
            }
        }
        throw first;
    }

    /**
     * Returns an address that has accepted a connection, for a library that opens its own. A single address is not
     * tried.
     */
    public InetSocketAddress reachable(String host, int port, int timeoutMs) throws IOException {
        List<InetSocketAddress> all = of(host, port);
        if (all.size() == 1) {
            return all.get(0);
        }
        try (Socket socket = connect(host, port, timeoutMs)) {
            return (InetSocketAddress) socket.getRemoteSocketAddress();
        }
    }
}
