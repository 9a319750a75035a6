package io.tidemark.config;

import static io.tidemark.config.KeyRow.choice;
import static io.tidemark.config.KeyRow.decimal;
import static io.tidemark.config.KeyRow.flag;
import static io.tidemark.config.KeyRow.integer;
import static io.tidemark.config.KeyRow.list;
import static io.tidemark.config.KeyRow.number;
import static io.tidemark.config.KeyRow.oneOf;
import static io.tidemark.config.KeyRow.text;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The table of all configuration keys. A new key needs a row here and a line in the files under {@code config/}. Only
 * the keys that Kafka's classes define are listed elsewhere: in {@link GroupKeys} and {@link SecurityKeys}.
 */
public final class Keys {
    private static final int MAX_INT = Integer.MAX_VALUE;
    private static final long MAX_LONG = Long.MAX_VALUE;
    /** Length of the largest byte array in Java. */
    private static final int LARGEST_ARRAY = Integer.MAX_VALUE - 8;

    private static final Map<String, Key> TABLE = new LinkedHashMap<>();

    static {
        add(Set.of(NodeRole.BROKER, NodeRole.CONTROLLER), nodes());
        add(Set.of(NodeRole.BROKER), brokers());
        add(Set.of(NodeRole.BROKER), logs());
        add(Set.of(NodeRole.BROKER), connections());
        add(Set.of(NodeRole.BROKER), TransactionKeys.rows());
        add(Set.of(NodeRole.BROKER), TierConfig.rows());
        add(Set.of(NodeRole.BROKER), ConsoleConfig.rows());
        add(Set.of(NodeRole.BROKER), SchemaRegistryConfig.rows());
        add(Set.of(NodeRole.BROKER), PolicyConfig.rows());
        add(Set.of(NodeRole.CONTROLLER), controllers());
        add(Set.of(), requests());
    }

    private Keys() {}

    /** Returns all keys. Among keys for the same setting in different units, the finest unit comes first. */
    public static Collection<Key> all() {
        return Collections.unmodifiableCollection(TABLE.values());
    }

    static Optional<Key> find(String name) {
        return Optional.ofNullable(TABLE.get(name));
    }

    /** Returns the key. Throws IllegalArgumentException if the table does not contain it. */
    public static Key get(String name) {
        Key key = TABLE.get(name);
        if (key == null) {
            throw new IllegalArgumentException("the table of keys has no row for " + name);
        }
        return key;
    }

    private static void add(Set<NodeRole> roles, List<KeyRow> rows) {
        for (KeyRow row : rows) {
            Key key = row.readBy(roles);
            if (TABLE.put(key.name(), key) != null) {
                throw new IllegalStateException("the table of keys has two rows for " + key.name());
            }
        }
    }

    private static List<KeyRow> nodes() {
        return List.of(
                list("process.roles", null).says("Roles of this node: broker, controller, or both."),
                integer("node.id", 0, MAX_INT).says("Number of this node, which no other node of the cluster has."),
                integer("broker.id", 0, MAX_INT).says("Name of node.id in files for older versions of Kafka."),
                list("controller.quorum.voters", null).says("All controllers as id@host:port, the same on every node."),
                list("controller.quorum.bootstrap.servers", null)
                        .says("Some controllers as host:port, from which a node learns the others if"
                                + " controller.quorum.voters is not set."),
                choice("quorum.rpc", QuorumRpc.GRPC)
                        .says("Transport between the controllers, and from the brokers to them."),
                list("log.dirs", null).says("Data directories of this node, one on each disk."),
                list("log.dir", null).says("Data directories of this node if log.dirs is not set."),
                list("listeners", "PLAINTEXT://127.0.0.1:9092")
                        .says("Addresses that this node listens on, NAME://host:port; an empty host is every"
                                + " interface; a controller needs them only without controller.quorum.voters."),
                list("advertised.listeners", null)
                        .says("Addresses that clients and other brokers are given; by default those of listeners."),
                list("controller.listener.names", null)
                        .says("Names of the controllers' listeners, which a broker does not open."),
                text(
                                "listener.security.protocol.map",
                                "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL")
                        .says("Security protocol of each listener name."),
                number("ssl.reload.interval.ms", 10_000, 10, MAX_INT)
                        .says("Milliseconds between two checks for renewed key stores and trust stores."),
                flag("security.strict", false)
                        .says(
                                "Whether this node refuses what Kafka allows: certificates of nodes that name no role, secrets"
                                        + " that others can read, and a plain controllers' port beside an authorizer."),
                list(ProtectionConfig.WAIVE, null)
                        .says("Protections that a secured node or cluster may start without: authorizer, controllers,"
                                + " names of listeners, or all."),
                integer("health.port", -1, 65_535)
                        .says(
                                "HTTP port for health and metrics: 0 for any free port, -1 for none; by default 1000 above"
                                        + " the port that the node serves on."),
                text("health.host", null)
                        .says("Address that the port for health and metrics listens on: empty for every interface; by"
                                + " default the address that the node serves on."),
                text("health.allowed.hosts", null)
                        .says("Further host names of a health port that is open and plain, separated by commas."),
                flag("health.ssl", false)
                        .says("Whether the port for health and metrics speaks HTTPS, with the node's certificate."),
                text("health.token.file", null)
                        .says("File with the bearer token that callers of the port for health and metrics must send."),
                flag("health.partition.mbeans", true).says("Whether the metrics of single partitions are MBeans too."),
                text("broker.rack", null)
                        .says("Rack or site of this node; replicas of a partition are spread over racks."),
                integer("num.partitions", 1, 1, 1_000_000)
                        .says(
                                "Partitions of a topic whose creator names no number; a broker's value counts only for the"
                                        + " topics that it creates automatically."),
                integer("default.replication.factor", 3, 1, Short.MAX_VALUE)
                        .says(
                                "Replicas of a topic whose creator names no number; if unset, fewer until there are three brokers;"
                                        + " a broker's value counts only for the topics that it creates automatically."),
                integer("min.insync.replicas", 2, 1, Short.MAX_VALUE)
                        .dynamicForAll()
                        .topics("min.insync.replicas")
                        .says(
                                "Replicas that must be in sync for a write with acks=all; if unset, 1 with fewer than three replicas."),
                integer("broker.heartbeat.interval.ms", 250, 10, MAX_INT)
                        .says("Milliseconds between two heartbeats of a broker; at most a quarter of the session."),
                integer("broker.session.timeout.ms", 2_500, 40, MAX_INT)
                        .says("Milliseconds without a heartbeat after which the controllers fence a broker."));
    }

    private static List<KeyRow> brokers() {
        return List.of(
                list("metric.reporters", "")
                        .says("Classes that export the metrics that clients push; other reporters have no effect."),
                integer("telemetry.max.bytes", 1_048_576, 1, MAX_INT)
                        .says("Most bytes of metrics in one push of a client."),
                text("replica.selector.class", null)
                        .says("Class that chooses the replica a consumer reads from; by default it is the leader."),
                text("inter.broker.listener.name", null).says("Listener that brokers use between themselves."),
                text("security.inter.broker.protocol", "PLAINTEXT")
                        .says("Security protocol between brokers, whose name is also that of their listener if"
                                + " inter.broker.listener.name is not set."),
                flag("auto.create.topics.enable", true)
                        .says("Whether a request for a topic that does not exist creates it."),
                integer("controlled.shutdown.max.wait.ms", 5_000, 0, MAX_INT)
                        .says(
                                "Longest time in milliseconds that a stop waits until other brokers lead the partitions."),
                number("replica.lag.time.max.ms", 30_000, 1, MAX_INT)
                        .says("Milliseconds after which a follower that has not caught up leaves the ISR."),
                number("replica.slow.time.min.ms", 100, 0, MAX_INT)
                        .says(
                                "A replica that alone delays the others for about twelve times as many milliseconds leaves"
                                        + " the ISR early; 0 keeps slow followers and leaders."),
                number("broker.warm.up.max.ms", 5_000, 0, 30_000)
                        .says(
                                "Longest time in milliseconds for which a broker replicates after a clean restart before it"
                                        + " joins an ISR."),
                integer("replica.fetch.wait.max.ms", 500, 1, MAX_INT)
                        .says(
                                "Longest time in milliseconds that a follower's fetch waits at the leader; at most half of"
                                        + " replica.lag.time.max.ms."),
                integer("replica.fetch.min.bytes", 1, 1, MAX_INT).says("Bytes that a follower's fetch waits for."),
                integer("replica.fetch.max.bytes", 1_048_576, 1, MAX_INT)
                        .says("Most bytes of one partition in an answer to a follower; one batch is always sent."),
                integer("replica.fetch.response.max.bytes", 10_485_760, 1, MAX_INT)
                        .says("Most bytes in an answer to a follower; one batch is always sent."),
                integer("replica.fetch.backoff.ms", 1_000, 0, MAX_INT)
                        .says("Milliseconds that a follower pauses a partition whose fetch failed."),
                number("replica.high.watermark.checkpoint.interval.ms", 5_000, 1, MAX_INT)
                        .says("Milliseconds between two writes of the high watermarks to the disk."));
    }

    private static List<KeyRow> logs() {
        return List.of(
                integer("log.segment.bytes", 1_073_741_824, 1_048_576, MAX_INT)
                        .dynamic()
                        .topics("segment.bytes")
                        .says("Size in bytes at which a new segment begins."),
                number("log.roll.ms", 1, MAX_LONG)
                        .dynamic()
                        .topics("segment.ms")
                        .says("Age in milliseconds at which a new segment begins; by default log.roll.hours."),
                integer("log.roll.hours", 168, 1, MAX_INT)
                        .topics("segment.ms")
                        .says("Age in hours at which a new segment begins if log.roll.ms is not set."),
                number("log.roll.jitter.ms", 0, MAX_LONG)
                        .dynamic()
                        .topics("segment.jitter.ms")
                        .says(
                                "Most milliseconds by which a segment begins earlier, another part for each, so that those"
                                        + " of many partitions do not begin together; by default log.roll.jitter.hours."),
                integer("log.roll.jitter.hours", 0, 0, MAX_INT)
                        .topics("segment.jitter.ms")
                        .says("The same in hours if log.roll.jitter.ms is not set."),
                number("log.retention.ms", -1, MAX_LONG)
                        .dynamic()
                        .topics("retention.ms")
                        .says("Milliseconds that closed segments are kept, -1 for ever; by default"
                                + " log.retention.minutes."),
                integer("log.retention.minutes", -1, MAX_INT)
                        .topics("retention.ms")
                        .says("Minutes that closed segments are kept if log.retention.ms is not set; by default"
                                + " log.retention.hours."),
                integer("log.retention.hours", 168, -1, MAX_INT)
                        .topics("retention.ms")
                        .says("Hours that closed segments are kept if neither log.retention.ms nor"
                                + " log.retention.minutes is set."),
                number("log.retention.bytes", -1, -1, MAX_LONG)
                        .dynamic()
                        .topics("retention.bytes")
                        .says("Size in bytes above which a partition loses its oldest segments; -1 for no limit."),
                number("log.retention.check.interval.ms", 300_000, 1, MAX_LONG)
                        .says("Milliseconds between two searches for segments to remove."),
                decimal("log.cleaner.min.cleanable.ratio", 0.5)
                        .dynamic()
                        .topics("min.cleanable.dirty.ratio")
                        .says("Share of a log that must be new before it is compacted."),
                number("log.cleaner.min.compaction.lag.ms", 0, 0, MAX_LONG)
                        .dynamic()
                        .topics("min.compaction.lag.ms")
                        .says("Least age in milliseconds of records that are compacted."),
                number("log.cleaner.max.compaction.lag.ms", MAX_LONG, 1, MAX_LONG)
                        .dynamic()
                        .topics("max.compaction.lag.ms")
                        .says("Longest time in milliseconds that records wait for compaction."),
                number("log.cleaner.delete.retention.ms", 86_400_000, 0, MAX_LONG)
                        .dynamic()
                        .topics("delete.retention.ms")
                        .says(
                                "Milliseconds for which a tombstone stays after compaction has first met it; if unset, unread ones stay."),
                number(CleanerConfig.BACKOFF, 15_000, 0, MAX_LONG)
                        .dynamic()
                        .says("Milliseconds between two searches for logs to compact."),
                number(CleanerConfig.TABLE, 128 << 20, 1, MAX_LONG)
                        .dynamic()
                        .says("Most bytes of memory for the keys of one round of compaction."),
                decimal(CleanerConfig.RATE, Double.MAX_VALUE)
                        .dynamic()
                        .says("Most bytes per second that compaction reads and writes."),
                number(CleanerConfig.SCRUB, 1_209_600_000, -1, MAX_LONG)
                        .dynamic()
                        .says("Milliseconds in which every closed segment is read once to find damage, -1 for never."),
                number("log.dir.reserve.bytes", 0, MAX_LONG)
                        .says("Bytes of the data disk that clients must leave free, 0 for none: with less, a broker"
                                + " refuses their records; by default 2 % of the disk, but at most 2 GiB."),
                number("log.dir.failure.timeout.ms", 30_000, 1, MAX_LONG)
                        .says("Milliseconds after which one of several disks counts as failed if a call hangs."),
                number("log.dir.rebuild.delay.ms", 600_000, -1, MAX_LONG)
                        .says(
                                "Milliseconds until the replicas of a failed disk are rebuilt on the others, -1 for never."),
                text("mirror.sources.dir", null)
                        .says("Directory with the client properties of each mirror's source, as NAME.properties;"
                                + " by default mirror-sources in the first of log.dirs."),
                flag("log.dir.balance.enable", true)
                        .dynamic()
                        .says("Whether a broker moves replicas from a full disk to an emptier one."),
                list("cordoned.log.dirs", "")
                        .dynamic()
                        .says("Entries of log.dirs that get no new replicas, * for all."),
                number("replica.alter.log.dirs.io.max.bytes.per.second", MAX_LONG, 0, MAX_LONG)
                        .dynamic()
                        .says("Most bytes per second that a broker copies between its disks."),
                integer("log.index.interval.bytes", 4_096, 0, MAX_INT)
                        .dynamic()
                        .topics("index.interval.bytes")
                        .says("Bytes of log between two entries of a segment's index."),
                choice("log.durability", LogConfig.Durability.FSYNC)
                        .says("What an acknowledged record has reached on each replica that counts: the disk (fsync)"
                                + " or only the page cache (replicated)."),
                number("log.journal.bytes", 1L << 30, 0, MAX_LONG)
                        .says(
                                "Most bytes of the journal of each data directory, through which its logs share their"
                                        + " syncs; it takes at most 5 % of the disk, and with 0 each log syncs its own segment."),
                number("log.unsynced.max.ms", 5_000, 0, MAX_INT)
                        .says(
                                "With log.durability=replicated, the milliseconds within which a write is synced in the background, if the disk keeps up; 0"
                                        + " leaves that to the flush keys and the operating system."),
                number("log.flush.interval.bytes", 67_108_864, 1, MAX_LONG)
                        .says("Bytes of log after which it is synced to the disk."),
                number("log.flush.interval.messages", MAX_LONG, 1, MAX_LONG)
                        .dynamic()
                        .topics("flush.messages")
                        .says(
                                "Records after which a log is synced; with 1, only synced records are acknowledged even with log.durability=replicated."),
                number("log.flush.interval.ms", 0, MAX_LONG)
                        .dynamic()
                        .topics("flush.ms")
                        .says(
                                "Longest time in milliseconds that a write waits for the sync of its segment; by default this key"
                                        + " sets no limit."),
                integer("message.max.bytes", 1_048_588, 0, MAX_INT)
                        .dynamic()
                        .topics("max.message.bytes")
                        .says("Size in bytes of the largest batch that a client may write."),
                integer("max.decompressed.message.bytes", LARGEST_ARRAY, 1, LARGEST_ARRAY)
                        .dynamic()
                        .topics("max.decompressed.message.bytes")
                        .says(
                                "Size in bytes of the largest record of a compressed batch, decompressed; the whole batch may"
                                        + " unpack to 64 MiB, or to max.message.bytes if that is more."),
                oneOf("compression.type", "producer", "uncompressed", "zstd", "lz4", "snappy", "gzip")
                        .dynamic()
                        .topics("compression.type")
                        .says("How batches are stored: as the producer sent them, or with this compression."),
                integer("compression.gzip.level", -1, -1, 9)
                        .dynamic()
                        .topics("compression.gzip.level")
                        .says("Level at which the broker compresses with gzip: 1 to 9, or -1 for gzip's own default."),
                integer("compression.lz4.level", 9, 1, 17)
                        .dynamic()
                        .topics("compression.lz4.level")
                        .says("Level at which the broker compresses with lz4."),
                integer("compression.zstd.level", 3, -131_072, 22)
                        .dynamic()
                        .topics("compression.zstd.level")
                        .says("Level at which the broker compresses with zstd."),
                oneOf("log.message.timestamp.type", "CreateTime", "LogAppendTime")
                        .dynamic()
                        .topics("message.timestamp.type")
                        .says("Whether a record has the time of its producer or that of the broker that stored it."),
                number("log.message.timestamp.before.max.ms", MAX_LONG, 0, MAX_LONG)
                        .dynamic()
                        .topics("message.timestamp.before.max.ms")
                        .says("Milliseconds that a producer's timestamp may be behind the cluster's time."),
                number("log.message.timestamp.after.max.ms", 3_600_000, 0, MAX_LONG)
                        .dynamic()
                        .topics("message.timestamp.after.max.ms")
                        .says("Milliseconds that a producer's timestamp may be ahead of the cluster's time."),
                list("log.cleanup.policy", "delete")
                        .dynamic()
                        .topics("cleanup.policy")
                        .says("What happens to old records: delete, compact or both; nothing keeps them"
                                + " for ever."),
                integer("producer.id.expiration.ms", 86_400_000, 1, MAX_INT)
                        .dynamic()
                        .says("Milliseconds after which a silent idempotent producer is forgotten."),
                integer("producer.id.expiration.check.interval.ms", 600_000, 1, MAX_INT)
                        .says("Milliseconds between two searches for producers to forget."));
    }

    private static List<KeyRow> connections() {
        return List.of(
                integer("num.network.threads", 1, 1_024)
                        .says("Event loops, which share the partitions and the connections; by default half of the"
                                + " cores, and at most one for each 32 MB of heap."),
                integer("num.network.threads.min", 1, 1, 1_024)
                        .says("Threads that run the event loops while the load is low; more load starts more, until"
                                + " each loop has its own."),
                oneOf("ssl.engine", "auto", "native", "jdk")
                        .says("Library that encrypts the listeners: BoringSSL (native), the JDK's, or BoringSSL where"
                                + " it loads (auto)."),
                integer("socket.request.max.bytes", 104_857_600, 1_024, MAX_INT)
                        .says("Size in bytes of the largest request; a larger one closes its connection."),
                integer("max.connections", MAX_INT, 1, MAX_INT)
                        .dynamic()
                        .says("Most open connections of this broker; at the limit new ones wait."),
                integer("max.connections.per.ip", MAX_INT, 0, MAX_INT)
                        .dynamic()
                        .says("Most open connections of one client address; 0 only with overrides for some addresses."),
                text("max.connections.per.ip.overrides", "")
                        .dynamic()
                        .says("Other limits than max.connections.per.ip for some addresses, as host:count."),
                integer("max.connection.creation.rate", MAX_INT, 1, MAX_INT)
                        .dynamic()
                        .says("Most connections accepted per second; more wait."),
                number("connections.max.idle.ms", 600_000, -1, MAX_LONG)
                        .says("Milliseconds after which a silent connection is closed; -1 for never."),
                integer("connection.max.inflight.requests", 100, 1, 100_000)
                        .says("Most requests of one connection that are processed at a time."),
                number("connection.max.inflight.bytes", 33_554_432, 1, MAX_LONG)
                        .says("Most bytes of requests of one connection that are processed at a time."),
                integer("max.incremental.fetch.session.cache.slots", 1_000, 0, MAX_INT)
                        .says("Fetch sessions kept for consumers."),
                integer("fetch.max.bytes", 57_671_680, 1_024, MAX_INT)
                        .says("Most bytes in an answer to a fetch; one batch is always sent."),
                integer(NetworkConfig.SLOW_MS, 50, 1, MAX_INT)
                        .dynamic()
                        .says("A request that takes this long is slow, and `tidemark latency` explains it."),
                number("request.history.ms", 3_600_000, 10_000, 3_600_000)
                        .says(
                                "Milliseconds for which slow requests and the times of all are kept for `tidemark latency`."),
                KeyRow.of("audit.log.enable", Key.Type.BOOLEAN)
                        .says("Whether audit.log is written; by default with TLS, SASL or an authorizer."),
                integer("quota.window.num", 11, 1, MAX_INT)
                        .says("Samples over which the rate of a client is compared with its quota; 1 counts as 2."),
                integer("quota.window.size.seconds", 1, 1, MAX_INT).says("Seconds of each sample of quota.window.num."),
                integer("controller.quota.window.num", 11, 1, MAX_INT)
                        .says("Samples for which a client may save up its controller_mutation_rate."),
                integer("controller.quota.window.size.seconds", 1, 1, MAX_INT)
                        .says("Seconds of each sample of controller.quota.window.num."));
    }

    private static List<KeyRow> controllers() {
        return List.of(
                text("metadata.log.dir", null).says("Directory of the metadata log; by default the first of log.dirs."),
                integer("quorum.election.timeout.min.ms", 300, 50, MAX_INT)
                        .says("Least time in milliseconds without a leader after which a controller stands for"
                                + " election."),
                integer("quorum.election.timeout.max.ms", 600, 100, MAX_INT)
                        .says("Longest time in milliseconds without a leader after which a controller stands for"
                                + " election."),
                number("metadata.log.max.snapshot.interval.ms", 3_600_000, 0, MAX_LONG)
                        .says("Milliseconds after which a snapshot of the metadata is written; 0 for never."),
                number("metadata.log.max.record.bytes.between.snapshots", 20_971_520, 1, MAX_LONG)
                        .says("Bytes of metadata log after which a snapshot is written."),
                integer("metadata.log.kept.entries", 10_000, 1, 1_000_000)
                        .says("Entries of the metadata log that stay behind a snapshot, also in memory; a node that has"
                                + " missed more gets the whole image."),
                number("metadata.max.retention.ms", 604_800_000, -1, MAX_LONG)
                        .says("Milliseconds that the metadata log is kept after the controllers need it no more; -1 for"
                                + " no limit."),
                number("metadata.max.retention.bytes", 104_857_600, -1, MAX_LONG)
                        .says(
                                "Most bytes of metadata log and snapshots that are kept after the controllers need them no"
                                        + " more; -1 for no limit."),
                integer("max.partitions.per.request", 10_000, 1, MAX_INT)
                        .says("Most partitions that one request may create or change."),
                flag("delete.topic.enable", true).says("Whether clients may delete topics."),
                flag("unclean.leader.election.enable", false)
                        .dynamicForAll()
                        .topics("unclean.leader.election.enable")
                        .says("Whether a replica may lead that may lack acknowledged records."),
                choice("unclean.recovery.strategy", ClusterValues.Strategy.BALANCED)
                        .dynamicForAll()
                        .topics("unclean.recovery.strategy")
                        .says("Who leads if no replica is known to have all records: nobody (none), the best once all"
                                + " have reported (balanced), or the best that is there (aggressive, the default with"
                                + " unclean.leader.election.enable)."),
                integer("min.insync.racks", 1, 1, Short.MAX_VALUE)
                        .dynamicForAll()
                        .topics("min.insync.racks")
                        .says(
                                "Racks that the in-sync replicas must span before a record commits; if unset, 2 for a partition"
                                        + " with two replicas in each of two racks."),
                number("min.insync.racks.waive.ms", -1, -1, MAX_LONG)
                        .dynamicForAll()
                        .topics("min.insync.racks.waive.ms")
                        .says(
                                "Milliseconds after which a partition commits without a lost rack; -1 for never; if this and"
                                        + " min.insync.racks are unset, 10000."),
                list("preferred.leader.racks", "")
                        .dynamicForAll()
                        .topics("preferred.leader.racks")
                        .says("Racks whose replicas should lead, the first choice first."),
                number("undo.retention.ms", 86_400_000, 0, MAX_LONG)
                        .dynamicForAll()
                        .topics("undo.retention.ms")
                        .says(
                                "Milliseconds for which a deleted topic can be restored; 0 in a cluster that began with 0.1 or 0.2."),
                choice("balance.mode", ClusterValues.Mode.ON)
                        .dynamicForAll()
                        .says(
                                "Whether the balancer moves replicas (on), or only plans (advise, as in a cluster that began with 0.1 or 0.2)."),
                number("balance.replace.after.ms", 900_000, 0, MAX_LONG)
                        .dynamicForAll()
                        .says("Milliseconds after which the balancer replaces the replicas of an absent broker."),
                number("balance.max.rate.bytes", 100_000_000, 1, MAX_LONG)
                        .dynamicForAll()
                        .says("Most bytes per second that a broker copies for the balancer, besides new records."),
                number("balance.paused.until.ms", 0, 0, MAX_LONG)
                        .dynamicForAll()
                        .says("The end of the balancer's pause, in milliseconds since 1970."),
                flag("auto.leader.rebalance.enable", true)
                        .says("Whether leadership returns to the first replica of a partition by itself."),
                integer("leader.imbalance.check.interval.seconds", 300, 1, 1_000_000)
                        .says("Seconds between two searches for partitions whose first replica does not lead."),
                number("unclean.leader.election.interval.ms", 300_000, 1, MAX_INT)
                        .says("Milliseconds between two searches for partitions without a leader that any replica may"
                                + " lead."),
                flag("leader.isolation.failover.enable", false)
                        .says("Whether a leader that only the controllers reach loses its partitions to the other"
                                + " replicas in sync."));
    }

    /** Keys that no file contains: defaults for topics, and limits for the traffic of reassignments. */
    private static List<KeyRow> requests() {
        return List.of(
                number("log.segment.delete.delay.ms", 60_000, 0, MAX_LONG)
                        .dynamic()
                        .topics("file.delete.delay.ms")
                        .says("No effect: a removed segment's file is deleted after its last reader."),
                flag("log.preallocate", false)
                        .dynamic()
                        .topics("preallocate")
                        .says("No effect: files of segments grow as they are written."),
                integer("log.index.size.max.bytes", 10_485_760, 4, MAX_INT)
                        .dynamic()
                        .topics("segment.index.bytes")
                        .says("No effect: the index of a segment has no limit of its own."),
                number("leader.replication.throttled.rate", MAX_LONG, 0, MAX_LONG)
                        .dynamic()
                        .says("Most bytes per second that this broker sends to throttled replicas."),
                number("follower.replication.throttled.rate", MAX_LONG, 0, MAX_LONG)
                        .dynamic()
                        .says("Most bytes per second that this broker fetches for throttled replicas."));
    }
}
