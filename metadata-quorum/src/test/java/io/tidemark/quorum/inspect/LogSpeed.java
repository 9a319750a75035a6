package io.tidemark.quorum.inspect;

import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.node.ProcessStart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Writes a log of a million entries as in a busy cluster, to measure the tool: {@code LogSpeed DIRECTORY [ENTRIES]}.
 * The cluster has 100 topics with 10 partitions on 10 brokers; the entries are ISR changes, lost brokers, and empty
 * ones. Snapshots are written after 20 MB, as controllers do by default.
 */
public final class LogSpeed {
    private static final long SEGMENT_BYTES = 8 << 20;
    private static final long SNAPSHOT_BYTES = 20L << 20;

    private LogSpeed() {}

    public static void main(String[] arguments) throws IOException {
        ProcessStart.begin();
        write(Path.of(arguments[0]), arguments.length > 1 ? Long.parseLong(arguments[1]) : 1_000_000, 1);
    }

    public static void write(Path directory, long entries, long seed) throws IOException {
        Random random = new Random(seed);
        try (FixtureLog log = new FixtureLog(directory)) {
            log.bootstrap();
            for (int id = 1; id <= 10; id++) {
                log.start(id);
            }
            for (int topic = 0; topic < 100; topic++) {
                List<List<Integer>> assignment = new ArrayList<>();
                for (int i = 0; i < 10; i++) {
                    int first = topic + i;
                    assignment.add(List.of(first % 10 + 1, (first + 1) % 10 + 1, (first + 2) % 10 + 1));
                }
                log.createTopic("topic-" + topic, assignment);
            }
            long sinceSnapshot = 0;
            int incarnation = 2;
            int lost = -1;
            while (log.last() < entries) {
                log.later(20);
                double dice = random.nextDouble();
                if (dice < 0.8) {
                    shrinkOrExpand(log, random);
                } else if (dice < 0.81 && lost < 0) {
                    lost = random.nextInt(10) + 1;
                    log.fence("process gone, connection refused twice and no heartbeat", lost);
                } else if (dice < 0.82 && lost > 0) {
                    log.start(lost, lost + "-" + incarnation++);
                    lost = -1;
                } else if (dice < 0.9) {
                    log.run(new QuorumCommand.NoOp());
                } else {
                    log.committed();
                }
                if ((log.last() & 0x3ff) == 0 && Files.size(log.flush()) > SEGMENT_BYTES) {
                    sinceSnapshot += Files.size(log.roll());
                    if (sinceSnapshot > SNAPSHOT_BYTES) {
                        log.snapshot();
                        sinceSnapshot = 0;
                    }
                }
            }
            // One controller can run from here on, with the rest as its history.
            log.roll();
            log.snapshot();
            log.members(FixtureLog.CONTROLLER);
            log.committed();
        }
    }

    private static void shrinkOrExpand(FixtureLog log, Random random) {
        String topic = "topic-" + random.nextInt(100);
        int partition = random.nextInt(10);
        var state = log.image().topic(topic).partition(partition);
        if (!state.hasLeader()) {
            return;
        }
        List<Integer> isr = new ArrayList<>(List.of(state.leader()));
        for (int replica : state.replicas()) {
            if (replica != state.leader() && log.image().broker(replica).active() && random.nextInt(4) > 0) {
                isr.add(replica);
            }
        }
        log.alterIsr(topic, partition, isr, "replica 7 at 1234567 last caught up 30012 ms ago");
    }
}
