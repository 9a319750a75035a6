package io.tidemark.broker.net;

import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.node.ProcessStart;
import io.tidemark.server.BrokerCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.utils.Utils;

/**
 * Compares the time of a Fetch whose topics all have one hash code with that of an ordinary one of the same size (X22).
 */
public final class CollidingFetchBench {
    private static final int TOPICS = 4_000;
    private static final int ROUNDS = 30;

    private CollidingFetchBench() {}

    public static void main(String[] arguments) throws IOException {
        ProcessStart.begin();
        Path root = Files.createTempDirectory("colliding");
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of());
                RawClient client = new RawClient(Utils.getPort(cluster.bootstrap()))) {
            double colliding = Double.MAX_VALUE;
            double ordinary = Double.MAX_VALUE;
            for (int round = 0; round < ROUNDS; round++) {
                colliding = Math.min(colliding, fetchMs(client, WideRequests::colliding));
                ordinary = Math.min(
                        ordinary, fetchMs(client, i -> WideRequests.colliding(i).replace('B', 'x')));
            }
            System.out.printf(
                    Locale.ROOT,
                    "the fastest of %d fetches of %d topics: %.1f ms if they collide, %.1f ms if not, ratio %.1f%n",
                    ROUNDS,
                    TOPICS,
                    colliding,
                    ordinary,
                    colliding / ordinary);
        } finally {
            new RealDisk().delete(root);
        }
    }

    private static double fetchMs(RawClient client, IntFunction<String> names) throws IOException {
        byte[] frame = client.frame(new FetchRequest(WideRequests.fetchOfTopics(TOPICS, names), (short) 11));
        long start = System.nanoTime();
        client.send(frame);
        client.receive();
        return (System.nanoTime() - start) / 1e6;
    }
}
