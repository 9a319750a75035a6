package io.tidemark.quorum.ratis;

import io.tidemark.node.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** Passes connections from a port of 127.0.0.1 to the same port of {@link #BEHIND}, and can cut them silently. */
final class Relay implements AutoCloseable {
    static final String BEHIND = "127.0.0.2";

    private final ServerSocket listener;
    private final ExecutorService threads = Executors.newCachedThreadPool(Threads.daemon("relay"));
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicInteger generation = new AtomicInteger();

    Relay(int port) {
        try {
            listener = new ServerSocket(port, 50, InetAddress.getByName("127.0.0.1"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        threads.execute(this::accept);
    }

    /** Leaves the present connections open but passes nothing on, as if the machine had vanished. New ones work. */
    void silence() {
        generation.incrementAndGet();
    }

    /** Closes the present connections, as the kernel does for a caller that has died. */
    void hangUp() {
        sockets.forEach(Relay::close);
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                connect(listener.accept());
            } catch (IOException e) {
                // The relay is closed, or the controller is down.
            }
        }
    }

    private void connect(Socket caller) throws IOException {
        sockets.add(caller);
        try {
            Socket target = new Socket(BEHIND, listener.getLocalPort());
            sockets.add(target);
            int born = generation.get();
            threads.execute(() -> pass(caller, target, born));
            threads.execute(() -> pass(target, caller, born));
        } catch (IOException e) {
            caller.close();
        }
    }

    private void pass(Socket from, Socket to, int born) {
        byte[] bytes = new byte[8_192];
        try {
            to.setTcpNoDelay(true);
            for (int n = from.getInputStream().read(bytes);
                    n > 0 && generation.get() == born;
                    n = from.getInputStream().read(bytes)) {
                to.getOutputStream().write(bytes, 0, n);
            }
        } catch (IOException e) {
            // One side has closed the connection.
        }
        if (generation.get() == born) {
            close(to);
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        sockets.forEach(Relay::close);
        threads.shutdownNow();
    }
}
