package io.tidemark.node;

import io.tidemark.config.Safeguards;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Gets a node's port back from the console of another broker on the same machine. A console opens its default port
 * without being asked to, so it closes that port when a process of its machine sends {@link #LINE} there.
 */
public final class PortClaim {
    /** Neither HTTP nor TLS, so no browser and no HTTP proxy can send it. scripts/lib.sh has it too. */
    public static final String LINE = "\ta Tidemark node needs this port\n";

    /** The start fails after this time, so it is long enough for a console on an overloaded machine. */
    private static final int PATIENCE_MS = 10_000;

    private PortClaim() {}

    /**
     * Returns when no console holds the port. Sends nothing if it is free. The caller's own bind reports all failures.
     *
     * @param host as in the configuration
     */
    public static void make(String host, int port) {
        try {
            if (port > 0 && !isFree(host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port))) {
                for (InetAddress address : addresses(host)) {
                    if (isOwn(address) && !isFree(new InetSocketAddress(address, port)) && send(address, port)) {
                        return;
                    }
                }
            }
        } catch (IOException notAConsole) {
            // The host is unknown, or the port's owner does not answer.
        }
    }

    private static List<InetAddress> addresses(String host) throws IOException {
        return Safeguards.isEverywhere(host)
                ? NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .toList()
                : List.of(InetAddress.getByName(host));
    }

    /** True if the address is one of this machine's. */
    public static boolean isOwn(InetAddress address) {
        return isFree(new InetSocketAddress(address, 0));
    }

    /** Binds without listening, so nobody can take the attempt for a running node. */
    private static boolean isFree(InetSocketAddress address) {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(address);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns false if nobody listens there. A console ends the connection once its port is closed. */
    private static boolean send(InetAddress address, int port) throws IOException {
        try (Socket socket = new Socket()) {
            try {
                socket.connect(new InetSocketAddress(address, port), PATIENCE_MS);
            } catch (IOException e) {
                return false;
            }
            socket.setSoTimeout(PATIENCE_MS);
            socket.getOutputStream().write(LINE.getBytes(StandardCharsets.US_ASCII));
            socket.getInputStream().read();
            return true;
        }
    }
}
