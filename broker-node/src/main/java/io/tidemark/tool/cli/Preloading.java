package io.tidemark.tool.cli;

import io.tidemark.model.codec.proto.SnapshotP;
import io.tidemark.node.Threads;
import java.lang.management.ManagementFactory;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Initializes the slowest parts of a command's client on a second processor, while the main thread parses the arguments.
 * The main thread would otherwise do one after the other, and each takes about a fifth of a short command's time.
 */
final class Preloading {
    private Preloading() {}

    static void beginFor(String command) {
        switch (command) {
            case "status", "metadata", "quorum" -> begin(SnapshotP::getDescriptor);
            case "topic",
                    "export",
                    "diff",
                    "apply",
                    "group",
                    "produce",
                    "consume",
                    "balance",
                    "latency",
                    "disk",
                    "loss",
                    "backup",
                    "mirror",
                    "tier" -> begin(ApiKeys::values);
            default -> {}
        }
    }

    private static void begin(Runnable protocol) {
        Threads.daemon("preloading")
                .newThread(() -> {
                    // The clients of Kafka and of Ratis both register there.
                    ManagementFactory.getPlatformMBeanServer();
                    protocol.run();
                })
                .start();
    }
}
