package io.tidemark.node.check;

import io.tidemark.config.HostAddresses;
import io.tidemark.config.HostPort;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.HttpProbe;
import io.tidemark.tls.Operator;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;

/** Measures the way from this machine to another. Both methods block for a few seconds at most. */
public final class NetworkTrials {
    /** The size of the largest transfer. */
    static final int MOST_BYTES = 4 << 20;

    private static final int FIRST_BYTES = 128 << 10;
    private static final long ENOUGH_NANOS = 250_000_000;
    private static final int CONNECTIONS = 5;
    private static final int PATIENCE_MS = 3_000;

    /** Both ends load their classes during the first requests. */
    private static final int EMPTY_REQUESTS = 3;

    private NetworkTrials() {}

    /** Opens a few connections, which carry no data. */
    public static Reach reach(HostPort address) {
        try {
            InetSocketAddress target = new HostAddresses().reachable(address.host(), address.port(), PATIENCE_MS);
            long shortest = Long.MAX_VALUE;
            for (int i = 0; i < CONNECTIONS; i++) {
                try (Socket socket = new Socket()) {
                    long begun = System.nanoTime();
                    socket.connect(target, PATIENCE_MS);
                    shortest = Math.min(shortest, System.nanoTime() - begun);
                }
            }
            return new Reach(address.toString(), shortest / 1e6, "");
        } catch (UnknownHostException e) {
            return new Reach(address.toString(), 0, "the name is unknown");
        } catch (SocketTimeoutException e) {
            return new Reach(address.toString(), 0, "no answer within " + PATIENCE_MS / 1_000 + " s");
        } catch (IOException e) {
            return new Reach(address.toString(), 0, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Receives bytes from another node's health port. The transfers double in size until one takes a quarter of a second
     * longer than an empty one, so they keep a slow link busy only briefly.
     */
    static LinkSpeed speed(HostPort from, Operator caller) {
        try {
            long overhead = Long.MAX_VALUE;
            for (int i = 0; i < EMPTY_REQUESTS; i++) {
                overhead = Math.min(overhead, transfer(from, 0, caller));
            }
            long rate = 0;
            long took = 0;
            for (int bytes = FIRST_BYTES; bytes <= MOST_BYTES && took - overhead < ENOUGH_NANOS; bytes *= 2) {
                took = transfer(from, bytes, caller);
                // The overhead varies, so it may take away half of the time at most.
                rate = Math.max(rate, (long) (bytes * 1e9 / Math.max(took - overhead, took / 2)));
            }
            return new LinkSpeed(rate, "");
        } catch (IOException e) {
            return new LinkSpeed(0, e.getMessage());
        }
    }

    /** Returns the nanoseconds that it has taken. */
    private static long transfer(HostPort from, int bytes, Operator caller) throws IOException {
        long begun = System.nanoTime();
        HttpProbe.Reply reply = HttpProbe.ask(
                new QuorumVoter(0, from.host(), from.port()),
                CheckPages.BYTES + "?count=" + bytes,
                PATIENCE_MS,
                caller);
        if (reply.status() != 200) {
            throw new IOException(
                    reply.answered() ? from + " answers with the status " + reply.status() : reply.problem());
        }
        return System.nanoTime() - begun;
    }
}
