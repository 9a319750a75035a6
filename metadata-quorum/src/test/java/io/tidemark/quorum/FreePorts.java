package io.tidemark.quorum;

import io.tidemark.config.HealthConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Ports for servers that a test starts, stops and starts again on the same one. They are below those that the system gives to
 * outgoing connections, so that none is taken while its server is down. Each process of tests takes blocks of its own, marked
 * by a locked file, and hands each port out once until it has been through all of them.
 */
public final class FreePorts {
    private static final int FIRST = 10_000;
    private static final int BLOCK = 300;

    /** Above them are what drills take for their clusters. */
    private static final int BLOCKS = 30;

    /** A long run must leave blocks to other processes. */
    private static final int MOST_OWN_BLOCKS = 8;

    private static final Path MARKS = Path.of(System.getProperty("java.io.tmpdir"), "tidemark-test-ports");

    /** Held until this process ends. */
    private static final List<FileLock> HELD = new ArrayList<>();

    /** The first ports of the blocks of this process. */
    private static final List<Integer> OWN = new ArrayList<>();

    private static int handedOut;

    private FreePorts() {}

    /** One that nobody listens on, nor on the one for its health beside it. */
    public static synchronized int next() {
        for (int attempt = 0; attempt < BLOCKS * BLOCK; attempt++) {
            if (handedOut == OWN.size() * BLOCK && !takeBlock()) {
                handedOut = 0;
            }
            int port = OWN.get(handedOut / BLOCK) + handedOut % BLOCK;
            handedOut++;
            if (isFree(port) && isFree(port + HealthConfig.DISTANCE)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port from " + FIRST + " to " + (FIRST + BLOCKS * BLOCK));
    }

    public static List<Integer> next(int count) {
        return Stream.generate(FreePorts::next).limit(count).toList();
    }

    private static boolean takeBlock() {
        try {
            Files.createDirectories(MARKS);
            for (int block = 0; block < BLOCKS && OWN.size() < MOST_OWN_BLOCKS; block++) {
                int first = FIRST + block * BLOCK;
                if (!OWN.contains(first) && lock(MARKS.resolve(Integer.toString(first)))) {
                    return OWN.add(first);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (OWN.isEmpty()) {
            throw new IllegalStateException("other processes have all ports for tests: " + MARKS);
        }
        return false;
    }

    private static boolean lock(Path mark) throws IOException {
        FileChannel channel = FileChannel.open(mark, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock();
        if (lock == null) {
            channel.close();
            return false;
        }
        return HELD.add(lock);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
