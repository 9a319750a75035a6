package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.HostAddresses;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.quorum.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the active controller makes of an attempt to connect to a process that is dying (B5). */
@Tag("cluster")
class IdleConnectionTest {
    private final ServerSocket listener = new ServerSocket(FreePorts.next(), 50, InetAddress.getLoopbackAddress());
    private final IdleConnection connection = new IdleConnection(
            new IdleConnection.Target(
                    new BrokerRef(1, 1), new Endpoint("PLAINTEXT", "127.0.0.1", listener.getLocalPort()), 1),
            IdleConnection.Manner.PLAIN,
            null,
            0);
    private final Selector selector = Selector.open();

    IdleConnectionTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        connection.close();
        selector.close();
        listener.close();
    }

    private void finishAndRead() throws IOException {
        selector.select();
        connection.finishConnect();
        connection.greet();
        selector.selectedKeys().clear();
        selector.select();
        connection.read(ByteBuffer.allocate(1), 0);
    }

    /** A failed attempt would leave the death to the session timer. */
    @Test
    void connectionThatIsResetBeforeTheControllerLooksHasStood() throws IOException {
        connection.open(selector, new HostAddresses());
        try (Socket accepted = listener.accept()) {
            accepted.setSoLinger(true, 0);
        }

        assertThatThrownBy(this::finishAndRead).isInstanceOf(IOException.class);
        assertThat(connection.connected()).isTrue();
    }

    @Test
    void refusedConnectionHasNotStood() throws IOException {
        listener.close();

        assertThatThrownBy(() -> {
                    connection.open(selector, new HostAddresses());
                    finishAndRead();
                })
                .isInstanceOf(ConnectException.class);
        assertThat(connection.connected()).isFalse();
    }
}
