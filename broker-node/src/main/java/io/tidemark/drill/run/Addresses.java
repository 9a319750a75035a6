package io.tidemark.drill.run;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Utils;

/**
 * Ports of the runner that forward to the brokers of a cluster, one for each broker. Brokers advertise them on a
 * listener, so the runner can give these addresses to another cluster under running clients, or let them fall silent.
 */
final class Addresses {
    /** Sees each piece that a client sends, and may block. */
    interface Filter {
        Filter NONE = (bytes, count) -> true;

        /** Returns false to drop this piece and all later ones of the connection. Throws to close the connection. */
        boolean admits(byte[] bytes, int count) throws IOException;
    }

    private final InetAddress host;
    private final Filter requests;
    private final List<Integer> ports;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Set<Socket> swallowing = ConcurrentHashMap.newKeySet();
    private List<Integer> targets = List.of();
    private volatile boolean silent;

    Addresses(int brokers) throws IOException {
        this(InetAddress.getLoopbackAddress(), brokers, Filter.NONE);
    }

    /** The ports stay open until the runner ends. */
    Addresses(InetAddress host, int brokers, Filter requests) throws IOException {
        this.host = host;
        this.requests = requests;
        int first = FreePorts.block();
        ports = IntStream.range(first, first + brokers).boxed().toList();
        for (int port : ports) {
            ServerSocket server = new ServerSocket(port, 200, host);
            inBackground(() -> accept(server));
        }
    }

    /** Returns the address of a broker, from 1. */
    String of(int broker) {
        return host.getHostAddress() + ":" + ports.get(broker - 1);
    }

    String bootstrap() {
        return IntStream.rangeClosed(1, ports.size()).mapToObj(this::of).collect(Collectors.joining(","));
    }

    /** Ends all connections, and forwards new ones to these ports. If they are fewer, they are used in turn. */
    synchronized void leadTo(List<Integer> brokerPorts) {
        targets = List.copyOf(brokerPorts);
        restore();
    }

    /** Drops all bytes from now on, and closes no connection. */
    void silence() {
        silent = true;
    }

    /** Ends the silence, and with it the connections that have lost bytes. */
    synchronized void restore() {
        sockets.forEach(this::close);
        silent = false;
    }

    private void accept(ServerSocket server) {
        try (server) {
            while (true) {
                connect(server.accept(), ports.indexOf(server.getLocalPort()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void connect(Socket client, int index) {
        sockets.add(client);
        if (silent || targets.isEmpty()) {
            return;
        }
        try {
            Socket broker = new Socket(InetAddress.getLoopbackAddress(), targets.get(index % targets.size()));
            sockets.add(broker);
            inBackground(() -> forward(client, broker, requests));
            inBackground(() -> forward(broker, client, Filter.NONE));
        } catch (IOException e) {
            close(client);
        }
    }

    private void forward(Socket from, Socket to, Filter filter) {
        byte[] bytes = new byte[64 * 1024];
        try {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            for (int count = in.read(bytes); count >= 0 && !silent; count = in.read(bytes)) {
                if (!filter.admits(bytes, count)) {
                    // The server must not end the client's wait by closing its idle side.
                    swallowing.add(from);
                    in.transferTo(OutputStream.nullOutputStream());
                    break;
                }
                to.getOutputStream().write(bytes, 0, count);
            }
        } catch (IOException e) {
            // One side has gone, and the other is told below.
        }
        if (!silent && !swallowing.contains(to)) {
            close(from);
            close(to);
        }
    }

    private void close(Socket socket) {
        sockets.remove(socket);
        swallowing.remove(socket);
        Utils.closeQuietly(socket, "a forwarded connection");
    }

    private static void inBackground(Runnable work) {
        Thread thread = new Thread(work, "addresses");
        thread.setDaemon(true);
        thread.start();
    }
}
