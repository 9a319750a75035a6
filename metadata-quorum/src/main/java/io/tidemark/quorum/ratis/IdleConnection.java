package io.tidemark.quorum.ratis;

import io.tidemark.config.HostAddresses;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.tls.Certificates;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection of the active controller to a broker's inter-broker listener (B5, U4.6). Not thread-safe. */
final class IdleConnection {
    private static final Logger LOG = LoggerFactory.getLogger(IdleConnection.class);

    /** An attempt to connect fails after this time, long before the kernel's own timeout; milliseconds. */
    private static final long CONNECT_TIMEOUT_MS = 1_000;

    /**
     * ApiVersions version 0, which every listener of a broker answers: size, key, version, correlation id, null client
     * id.
     */
    private static final byte[] QUESTION = ByteBuffer.allocate(14)
            .putInt(10)
            .putShort((short) 18)
            .putShort((short) 0)
            .putInt(0)
            .putShort((short) -1)
            .array();

    /** How the controller speaks to a listener, and so how long the broker keeps the connection (U1.7). */
    enum Manner {
        PLAIN(false, Manner.KEPT),
        /** The controller's certificate authenticates the connection. */
        CERTIFIED(true, Manner.KEPT),
        /** A listener with SASL answers one question before the login, and waits 30 s for the login. */
        BEFORE_LOGIN(false, 20_000),
        BEFORE_LOGIN_WITH_TLS(true, 20_000),
        /** The controller cannot complete a handshake, so it sends nothing. The listener waits 10 s. */
        SILENT(false, 5_000);

        private static final long KEPT = Long.MAX_VALUE / 2;

        final boolean tls;
        private final long lifeMs;

        Manner(boolean tls, long lifeMs) {
            this.tls = tls;
            this.lifeMs = lifeMs;
        }
    }

    /** A broker's listener, watched in one term of this controller. */
    record Target(BrokerRef broker, Endpoint endpoint, long term) {}

    final Target target;
    final Manner manner;

    private final Certificates certificates;
    private final long giveUpMs;
    private long replaceAtMs;
    private InetSocketAddress address;
    private SocketChannel channel;
    private SelectionKey key;
    private TlsStream tls;
    private boolean connected;
    private boolean questionWaits;
    private boolean answered;

    /** Set if the connection was reset before this controller saw that it had been accepted. */
    private SocketException earlyReset;

    /** @param certificates only used by a manner with TLS */
    IdleConnection(Target target, Manner manner, Certificates certificates, long nowMs) {
        this.target = target;
        this.manner = manner;
        this.certificates = certificates;
        this.giveUpMs = nowMs + CONNECT_TIMEOUT_MS;
        this.replaceAtMs = nowMs + manner.lifeMs;
        // Only an answer shows that the broker has accepted the certificate.
        this.questionWaits = manner == Manner.CERTIFIED;
    }

    /** Begins to connect; blocks to resolve the host. */
    void open(Selector selector, HostAddresses addresses) throws IOException {
        address = addresses.of(target.endpoint.host(), target.endpoint.port()).get(0);
        channel = SocketChannel.open();
        channel.configureBlocking(false);
        key = channel.register(selector, SelectionKey.OP_CONNECT, this);
        if (channel.connect(address)) {
            finishConnect();
        }
    }

    /** Returns null if the host name is unknown. */
    InetSocketAddress address() {
        return address;
    }

    /** Counts a connection as accepted even if it has been reset since. {@link #greet} then reports its end. */
    void finishConnect() throws IOException {
        try {
            if (channel.finishConnect()) {
                key.interestOps(SelectionKey.OP_READ);
                connected = true;
            }
        } catch (SocketException e) {
            // Only its message tells a reset from an unreachable network.
            if (!String.valueOf(e.getMessage()).contains("reset")) {
                throw e;
            }
            earlyReset = e;
            connected = true;
        }
    }

    /** Begins the handshake, if the manner has one. Called once, after the connection was accepted. */
    void greet() throws IOException {
        if (earlyReset != null) {
            throw earlyReset;
        }
        if (manner.tls) {
            tls = new TlsStream(channel, certificates, target.endpoint);
        }
    }

    /** True once the broker's kernel has accepted the connection. */
    boolean connected() {
        return connected;
    }

    /** True once the connection is as far as its manner lets it get. */
    boolean settled() {
        if (manner == Manner.CERTIFIED) {
            return answered;
        }
        return manner.tls ? tls != null && tls.established() : connected;
    }

    boolean isLate(long nowMs) {
        return !connected && nowMs >= giveUpMs;
    }

    /** True if the broker would close this connection soon, or at the next question. */
    boolean needsSuccessor(long nowMs) {
        return connected && nowMs >= replaceAtMs;
    }

    void needSuccessorAt(long atMs) {
        replaceAtMs = atMs;
    }

    /** Returns true if bytes of an answer have arrived. Throws IOException if the connection has ended. */
    boolean read(ByteBuffer scratch, long nowMs) throws IOException {
        int count = tls == null ? channel.read(scratch.clear()) : tls.read();
        if (count < 0) {
            throw new EOFException("the broker closed the connection");
        }
        if (questionWaits) {
            ask();
        }
        if (count > 0 && manner.lifeMs != Manner.KEPT) {
            replaceAtMs = nowMs;
        }
        answered |= count > 0;
        return count > 0;
    }

    /** Sends the question, at once or after the handshake. */
    void ask() throws IOException {
        questionWaits = tls != null && !tls.established();
        if (questionWaits || manner == Manner.SILENT) {
            return;
        }
        // A partial write needs no retry: an idle connection that cannot take these few bytes at once would not answer
        // either.
        if (tls == null) {
            channel.write(ByteBuffer.wrap(QUESTION));
        } else {
            tls.write(ByteBuffer.wrap(QUESTION));
        }
    }

    void close() {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            LOG.debug("cannot close a connection to a broker: {}", e.toString());
        }
    }
}
