package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Finds ports for the servers of a drill. */
final class FreePorts {
    /** Below the range from which the system takes ports for outgoing connections. */
    private static final int FIRST = 20_000;

    private static final int LAST = 29_000;
    private static final int BLOCK = 20;

    /** The ports that this process has given out. Their servers may not listen yet. */
    private static final Set<Integer> GIVEN = new HashSet<>();

    private FreePorts() {}

    /**
     * Returns the first of twenty consecutive free ports. Those 1000, 2000 and 3000 above them are free too: nodes use
     * them for health and metrics, and for further listeners.
     */
    static synchronized int block() {
        for (int attempt = 0; attempt < 100; attempt++) {
            int first = ThreadLocalRandom.current().nextInt(FIRST / BLOCK, LAST / BLOCK) * BLOCK;
            List<Integer> ports = IntStream.range(first, first + BLOCK)
                    .flatMap(port -> IntStream.of(port, port + 1_000, port + 2_000, port + 3_000))
                    .boxed()
                    .toList();
            if (Collections.disjoint(GIVEN, ports) && ports.stream().allMatch(FreePorts::isFree)) {
                GIVEN.addAll(ports);
                return first;
            }
        }
        throw new DrillException("no free ports from " + FIRST + " to " + LAST);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
