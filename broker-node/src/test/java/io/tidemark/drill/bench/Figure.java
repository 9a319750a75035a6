package io.tidemark.drill.bench;

/**
 * The figures of a benchmark, each with its unit and its target: the limit of the ratio of Tidemark's value to Kafka's.
 */
enum Figure {
    EVERYDAY(
            "default producer, JSON of 330 B, 48 partitions",
            "MB/s",
            Mark.atLeast(1.3).aimingAt(2)),
    EVERYDAY_CPU("  CPU of all servers", "s/GB", Mark.atMost(0.6).aimingAt(0.4)),
    EVERYDAY_SYNCS("  syncs of a broker", "per second", Mark.ownAtMost(1_000)),
    EVERYDAY_DISK("  written to the real disk", "MB/s", Mark.NONE),
    EVERYDAY_WIDE("the same with 600 partitions", "MB/s", Mark.NONE),
    EVERYDAY_WIDE_CPU("  CPU of all servers", "s/GB", Mark.NONE),
    EVERYDAY_WIDE_SYNCS("  syncs of a broker", "per second", Mark.ownAtMost(1_000)),
    EVERYDAY_WIDE_DISK("  written to the real disk", "MB/s", Mark.NONE),
    ZSTD("48 partitions with zstd", "MB/s", Mark.NONE),
    ZSTD_CPU("  CPU of all servers", "s/GB", Mark.atMost(0.5).aimingAt(0.35)),
    LZ4("the same with lz4", "MB/s", Mark.NONE),
    LZ4_CPU("  CPU of all servers", "s/GB", Mark.atMost(0.3)),
    STEADY_CPU(
            "5,000 such records/s, three groups: CPU of all servers",
            "% of a core",
            Mark.atMost(0.5).aimingAt(0.25)),
    THROUGHPUT_1000("acks=all RF 3, 1000 B", "MB/s", Mark.atLeast(1.06).aimingAt(1.5)),
    CPU_1000("  CPU of all servers", "s/GB", Mark.atMost(0.88).aimingAt(0.6)),
    DISK_1000("  written to the real disk", "MB/s", Mark.NONE),
    THROUGHPUT_100("acks=all RF 3, 100 B", "records/s", Mark.atLeast(1.5)),
    CPU_100("  CPU of all servers", "s/GB", Mark.atMost(0.4)),
    LATENCY_P50("1,000 records/s, linger 0: p50", "ms", Mark.atMost(0.9).aimingAt(0.6)),
    LATENCY_P99("  p99", "ms", Mark.atMost(0.3).aimingAt(0.15)),
    LATENCY_P999("  p99.9", "ms", Mark.atMost(0.3)),
    LATENCY_CPU("  CPU of all servers", "% of a core", Mark.NONE),
    FRESH_P99(
            "the same on nodes that have just started: p99",
            "ms",
            Mark.atMost(0.1).aimingAt(0.05)),
    FRESH_P999("  p99.9", "ms", Mark.atMost(0.15)),
    FILL_P99("1,000 records/s while a new broker is filled: p99", "ms", Mark.atMost(0.5)),
    FILL_QUIET_P99("  p99 before", "ms", Mark.NONE),
    FILL_RATE("  copied, with a throttle of 30 MB/s", "MB/s", Mark.NONE),
    CONSUME("one consumer (assign), warm", "MB/s", Mark.atLeast(1.0)),
    CONSUME_CPU("  CPU of the brokers", "s/GB", Mark.atMost(0.7)),
    BROKER_MEMORY("resident after the work: 3 brokers", "MB", Mark.atMost(0.7)),
    CONTROLLER_MEMORY("  3 controllers", "MB", Mark.atMost(0.7)),
    KILL_GAP("kill -9 of the leader: no ack for", "ms", Mark.ownAtMost(135)),
    KILL_LOST("  lost", "records", Mark.ZERO),
    KILL_DUPLICATED("  duplicated", "records", Mark.ZERO),
    PAUSE_GAP("SIGSTOP of the leader: no ack for", "ms", Mark.atMost(0.45)),
    PAUSE_LOST("  lost", "records", Mark.ZERO),
    PAUSE_DUPLICATED("  duplicated", "records", Mark.ZERO),
    TERM_GAP("SIGTERM of the leader: no ack for", "ms", Mark.atMost(1.0)),
    TERM_LOST("  lost", "records", Mark.ZERO),
    TERM_DUPLICATED("  duplicated", "records", Mark.ZERO),
    CONTROLLER_GAP("kill -9 of the active controller: no new topic for", "ms", Mark.atMost(0.35)),
    PARTITIONS_COMMAND(
            "1,000 partitions RF 3: create answered", "ms", Mark.atMost(0.7).aimingAt(0.5)),
    PARTITIONS("  a write acked in each", "ms", Mark.atMost(0.2).aimingAt(0.05)),
    IDLE_CPU("idle with 1,000 partitions: CPU in 20 s", "s", Mark.atMost(0.3).aimingAt(0.15)),
    LARGE_CPU("idle with 9,000 partitions: CPU of a broker", "% of a core", Mark.ownAtMost(5)),
    LARGE_MEMORY("  resident", "MB", Mark.ownAtMost(450)),
    LARGE_STOP("  orderly stop", "s", Mark.ownAtMost(10)),
    HUGE_CPU("idle with 30,000 partitions: CPU of a broker", "% of a core", Mark.ownAtMost(5)),
    HUGE_MEMORY("  resident", "MB", Mark.ownAtMost(1_000)),
    HUGE_LEADERS("  kill -9: all have leaders after", "s", Mark.ownAtMost(1.5)),
    HUGE_IN_SYNC("  from the restart until all are in sync", "s", Mark.ownAtMost(60)),
    CONNECTIONS_100_CPU("100 connections: CPU of all servers", "s/GB", Mark.NONE),
    CONNECTIONS_1000_CPU("  1,000 connections", "s/GB", Mark.NONE),
    CONNECTIONS_RATIO("  to that with 100", "times", Mark.ownAtMost(2)),
    FORMAT("cold start of six: formatted", "ms", Mark.NONE),
    COLD_START("  first acked write", "ms", Mark.atMost(0.5)),
    RESTART_SMALL("restart after kill -9, 100 partitions, a quarter of --gb", "ms", Mark.atMost(0.5)),
    RESTART_LARGE("  all of --gb", "ms", Mark.atMost(0.5)),
    COLD_READ("one consumer, from the device", "MB/s", Mark.atLeast(1.0)),
    COLD_READ_CPU("  CPU of the brokers", "s/GB", Mark.NONE),
    QUIET_P99("1,000 records/s beside no other work: p99", "ms", Mark.NONE),
    COLD_READ_P99("  beside that consumer", "times", Mark.ownAtMost(1.2)),
    COMPACTION_P99("  beside compaction", "times", Mark.ownAtMost(1.2)),
    WIDE("600 partitions, 1000 B", "MB/s", Mark.atLeast(0.77).aimingAt(1)),
    WIDE_CPU("  CPU of all servers", "s/GB", Mark.atMost(0.45)),
    WIDE_DISK("  written to the real disk", "MB/s", Mark.NONE),
    COMPRESSED("lz4, 1000 B that shrink to half", "MB/s", Mark.NONE),
    COMPRESSED_CPU("  CPU of all servers", "s/GB", Mark.NONE),
    SYNC_P50("sync before ack, 1,000 records/s: p50", "ms", Mark.NONE),
    SYNC_P99("  p99", "ms", Mark.NONE),
    BARE_SYNC_P99("  p99 of bare appends and syncs", "ms", Mark.NONE),
    PREALLOCATED_P99("  the same in preallocated files", "ms", Mark.NONE),
    SYNC_TO_BARE("  p99 to that of bare syncs", "times", Mark.ownAtMost(1.5)),
    SYNC_CPU("  CPU of all servers", "% of a core", Mark.NONE),
    SYNC_CPU_RATIO("  CPU to that without syncs", "times", Mark.ownAtMost(1.3)),
    SYNC_THROUGHPUT("sync before ack, full speed", "MB/s", Mark.NONE),
    SYNC_THROUGHPUT_RATIO("  to that without syncs", "times", Mark.ownAtLeast(0.7)),
    SYNC_THROUGHPUT_CPU("  CPU per GB to that without syncs", "times", Mark.ownAtMost(1.3)),
    SLOW_LONGEST("a follower stands still 1 s in 2: slowest ack", "ms", Mark.NONE),
    SLOW_LEFT_IN("  it has left both ISRs by the end of", "stall", Mark.ownAtMost(2)),
    SLOW_LEFT_AGAIN("  it returned and left again after that", "times", Mark.ZERO),
    SLOW_P99("  p99 after its second stall", "ms", Mark.NONE),
    SLOW_RATIO("  to the usual p99", "times", Mark.ownAtMost(1.2)),
    CALM("full speed for a long time, shipped defaults", "MB/s", Mark.NONE),
    CALM_SHRINKS("  an ISR has shrunk", "times", Mark.ZERO),
    CALM_HAND_OVERS("  a leader has changed", "times", Mark.ZERO),
    TLS_CALM("the same over SASL_SSL, TLS between nodes", "MB/s", Mark.NONE),
    TLS_CALM_SHRINKS("  an ISR has shrunk", "times", Mark.ZERO),
    TLS_CALM_HAND_OVERS("  a leader has changed", "times", Mark.ZERO),
    ROLL_P50("a roll with sync before ack: p50", "ms", Mark.NONE),
    ROLL_P99("  p99", "ms", Mark.NONE),
    ROLLED_P50("  right after it: p50", "ms", Mark.NONE),
    ROLLED_P99("  p99", "ms", Mark.NONE),
    TX_COMMIT_1_P50("transactions over 1 partition: commit, p50", "ms", Mark.atMost(0.6)),
    TX_COMMIT_1_P99("  p99", "ms", Mark.atMost(0.5)),
    TX_CYCLE_1_P50("  begin to begin, p50", "ms", Mark.atMost(0.2)),
    TX_CYCLE_1_P99("  p99", "ms", Mark.atMost(0.3)),
    TX_COMMIT_10_P50("transactions over 10 partitions: commit, p50", "ms", Mark.atMost(0.6)),
    TX_COMMIT_10_P99("  p99", "ms", Mark.atMost(0.5)),
    TX_CYCLE_10_P50("  begin to begin, p50", "ms", Mark.atMost(0.2)),
    TX_CYCLE_10_P99("  p99", "ms", Mark.atMost(0.3)),
    TX_COMMIT_100_P50("transactions over 100 partitions: commit, p50", "ms", Mark.atMost(0.6)),
    TX_COMMIT_100_P99("  p99", "ms", Mark.atMost(0.5)),
    TX_CYCLE_100_P50("  begin to begin, p50", "ms", Mark.atMost(0.35)),
    TX_CYCLE_100_P99("  p99", "ms", Mark.atMost(0.35)),
    TX_RATE("200 producers, transactions back to back", "per second", Mark.atLeast(3.0)),
    TX_CPU("  CPU of the brokers for one", "us", Mark.atMost(0.3)),
    TX_LOAD("full speed, a commit every 100 ms", "MB/s", Mark.NONE),
    TX_LOAD_RATIO("  to that without transactions", "times", Mark.ownAtLeast(0.97)),
    TX_READ("read_committed", "MB/s", Mark.NONE),
    TX_READ_RATIO("  to read_uncommitted", "times", Mark.ownAtLeast(0.98)),
    TX_ABORTED("read_committed, 10 % aborted", "MB/s", Mark.NONE),
    TX_ABORTED_RATIO("  to read_uncommitted", "times", Mark.ownAtLeast(0.95)),
    TX_COORDINATOR_GAP("kill -9 of a coordinator: no commit for", "ms", Mark.atMost(0.15)),
    QUEUE_RATE("share group: one member, 100 B", "records/s", Mark.atLeast(3.0)),
    QUEUE_RATE_RATIO("  to a consumer group", "times", Mark.ownAtLeast(0.6)),
    QUEUE_CPU("  CPU of the brokers for a million", "s", Mark.atMost(0.5)),
    QUEUE_COMMIT_P50("share group: commitSync of one record, p50", "ms", Mark.atMost(0.3)),
    QUEUE_COMMIT_P99("  p99", "ms", Mark.atMost(0.3)),
    QUEUE_CROWD("share group: 32 members, 5 ms a record", "records/s", Mark.atLeast(4.0)),
    QUEUE_BESIDE_HOLD("one record is held: of 100,000 others in 25 s", "records", Mark.ownAtLeast(100_000)),
    QUEUE_LOCK_LATE("  it comes again after its lock and", "ms", Mark.ownAtMost(100)),
    QUEUE_MEMBER_GAP("kill -9 of a member: its records come again after", "ms", Mark.atMost(0.2)),
    QUEUE_LEADER_GAP("kill -9 of a leader: no record for a member for", "ms", Mark.atMost(0.3)),
    QUEUE_FIRST_RECORDS("kill -9 of both: of a new group's first 100", "records", Mark.ownAtLeast(100)),
    TLS_THROUGHPUT("SASL_SSL, TLS between nodes: acks=all, 1000 B", "MB/s", Mark.NONE),
    TLS_CPU("  CPU of all servers", "s/GB", Mark.atMost(0.35)),
    JDK_CPU("  the same with ssl.engine=jdk", "s/GB", Mark.atMost(0.6)),
    ACLS_CPU_RATIO("  with 10,000 ACLs, to no authorizer", "times", Mark.ownAtMost(1.1)),
    QUOTAS_CPU_RATIO("  with quotas that are not reached, to none", "times", Mark.ownAtMost(1.1)),
    TLS_CONSUME("SASL_SSL: one consumer, warm", "MB/s", Mark.NONE),
    TLS_CONSUME_CPU("  CPU of the brokers", "s/GB", Mark.atMost(0.6)),
    JDK_CONSUME_CPU("  the same with ssl.engine=jdk", "s/GB", Mark.atMost(0.9)),
    ACLS_CONSUME_CPU_RATIO("  with 10,000 ACLs, to no authorizer", "times", Mark.ownAtMost(1.1)),
    QUOTAS_CONSUME_CPU_RATIO("  with quotas that are not reached, to none", "times", Mark.ownAtMost(1.1)),
    TLS_P50("SASL_SSL: 1,000 records/s, linger 0: p50", "ms", Mark.atMost(0.5)),
    TLS_P99("  p99", "ms", Mark.atMost(0.5)),
    LOGINS_CPU("1,000 handshakes and logins in 10 s: brokers' CPU", "s", Mark.atMost(0.5)),
    LOGINS_P99_RISE("  rise of the p99 of 1,000 records/s beside them", "ms", Mark.ownAtMost(5)),
    MIRROR("the first copy of a mirror", "MB/s", Mark.NONE),
    MIRROR_RATIO("  to a new follower", "times", Mark.ownAtLeast(0.8)),
    MIRROR_DELAY(
            "from a producer to a consumer of the mirror, p99",
            "ms",
            Mark.ownAtMost(200).aimingAt(100)),
    MIRROR_SOURCE_DELAY("  to the ack of the source, p99", "ms", Mark.NONE),
    MIRROR_LOAD("  beside a load of", "MB/s", Mark.NONE),
    BACKUP("a backup to a directory", "MB/s", Mark.NONE),
    BACKUP_RATIO("  to a consumer", "times", Mark.ownAtLeast(0.7).aimingAt(0.8)),
    RESTORE("its restore", "MB/s", Mark.NONE),
    RESTORE_RATIO("  to a producer", "times", Mark.ownAtLeast(0.8)),
    BACKUP_MEMORY("a backup of 9,000 partitions: resident", "MB", Mark.ownAtMost(512)),
    RESTORE_MEMORY("  its restore", "MB", Mark.ownAtMost(512)),
    DISK_BUFFERED("the real disk, 3 writers: a sync after each MiB", "MB/s", Mark.NONE),
    DISK_DIRECT("  the same past the page cache", "MB/s", Mark.NONE),
    DISK_SYNCS("  a sync after each 4 KiB", "per second", Mark.NONE),
    BARE_GROWING("bare sockets and files, growing", "s/GB", Mark.NONE),
    BARE_OVERWRITE("  overwritten", "s/GB", Mark.NONE);

    /** The target of {@link #EVERYDAY} as a ratio to Kafka with {@code flush.messages=1}. */
    static final Mark TO_SYNCING_KAFKA = Mark.atLeast(7).aimingAt(12);

    private static final Mark MEDIAN_ON_CLOUD = Mark.ownAtMost(2.5).aimingAt(1.7);

    private final String title;
    private final String unit;
    private final Mark mark;

    Figure(String title, String unit, Mark mark) {
        this.title = title;
        this.unit = unit;
        this.mark = mark;
    }

    /** Returns the title; an indented one belongs to the figure above it. */
    String title() {
        return title;
    }

    String unit() {
        return unit;
    }

    /** Returns the target on that disk. The ratios apply only to the real one, as Kafka's acks wait for no disk. */
    Mark mark(DiskModel disk) {
        if (this == LATENCY_P50 && disk.equals(DiskModel.CLOUD)) {
            return MEDIAN_ON_CLOUD;
        }
        return mark.needsKafka() && !disk.equals(DiskModel.REAL) ? Mark.NONE : mark;
    }
}
