package io.tidemark.broker.net.mirror;

import io.tidemark.broker.partition.LoopServices;
import io.tidemark.broker.partition.MirroredPartition;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.traffic.ReplicationQuota;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorProgress.Cause;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the source's leader for each partition that one loop copies for one mirror, and hands the partition to that
 * leader's {@link SourceFetch}. After any error the partition comes back here. So every retry begins with new metadata,
 * which also shows a topic that was deleted or created again (M19).
 */
final class SourceLeaders {
    private static final Logger LOG = LoggerFactory.getLogger(SourceLeaders.class);

    private static final long FIRST_PAUSE_MS = 20;
    private static final long LONGEST_PAUSE_MS = 500;

    /** All leaders are looked up this often, because one that was cut off and replaced answers without an error. */
    private static final long REFRESH_MS = 10_000;

    private static final long WARN_EVERY_MS = 60_000;

    final HeldResponses responses = new HeldResponses();

    private final PartitionLoop loop;
    private final SourceLinks links;
    private final SourceFetchers.Settings settings;
    private final Set<SourcePartition> partitions = new LinkedHashSet<>();
    private final Map<Endpoint, SourceFetch> fetches = new LinkedHashMap<>();

    /** Lookups have their own connections, so that they wait behind no fetch. */
    private final Map<Endpoint, SourceLink> lookups = new LinkedHashMap<>();

    /** The topics that the next lookup asks for. */
    private final Set<String> doubted = new TreeSet<>();

    private Mirror mirror;

    /** The source's brokers as of the last lookup. */
    private List<Endpoint> brokers = List.of();

    /** Selects the address for the next lookup. */
    private int turn;

    /** The timer of the next lookup; null while no topic needs one. */
    private LoopServices.Timer nextLookup;

    private long pauseMs = FIRST_PAUSE_MS;
    private long answeredMs;
    private long refreshedMs;
    private long nextWarningMs = Long.MIN_VALUE;

    SourceLeaders(PartitionLoop loop, SourceLinks links, Mirror mirror, SourceFetchers.Settings settings) {
        this.loop = loop;
        this.links = links;
        this.mirror = mirror;
        this.settings = settings;
        this.refreshedMs = loop.now().ms();
        this.answeredMs = refreshedMs - SourcePartition.GRACE_MS;
    }

    SourcePartition add(MirroredPartition copy, TopicId sourceId) {
        SourcePartition partition = new SourcePartition(copy, this, sourceId);
        partitions.add(partition);
        doubt(partition);
        return partition;
    }

    void remove(SourcePartition partition) {
        partition.leaveFetch();
        partitions.remove(partition);
        responses.forget(partition);
    }

    /** Ends all connections if no partition is left, and returns true then. */
    boolean closeIfUnused() {
        if (partitions.isEmpty()) {
            doubted.clear();
            fetches.values().removeIf(SourceFetch::closeIfUnused);
            lookups.values().forEach(SourceLink::close);
        }
        return partitions.isEmpty();
    }

    /** Called about once a second. */
    void review(Mirror current) {
        mirror = current;
        long nowMs = loop.now().ms();
        boolean refresh = nowMs - refreshedMs >= REFRESH_MS;
        if (refresh) {
            refreshedMs = nowMs;
            fetches.values().removeIf(SourceFetch::closeIfUnused);
        }
        for (SourcePartition partition : List.copyOf(partitions)) {
            if (refresh || (partition.fetch != null && partition.fetch.isOverdue())) {
                doubt(partition);
            }
            partition.reportLastingFailure(nowMs);
        }
    }

    /** Returns the quota of {@code --rate}. */
    ReplicationQuota quota() {
        ReplicationQuota quota = links.quota(mirror.name());
        quota.rate(mirror.settings().rate() > 0 ? mirror.settings().rate() : ReplicationQuota.UNLIMITED);
        return quota;
    }

    /** Returns a link that has not connected yet. */
    SourceLink link(Endpoint endpoint, Consumer<String> failed) {
        return new SourceLink(loop, endpoint, () -> links.open(mirror.name(), endpoint), reason -> {
            warn(reason);
            failed.accept(reason);
        });
    }

    private void warn(String reason) {
        if (loop.now().ms() >= nextWarningMs) {
            nextWarningMs = loop.now().ms() + WARN_EVERY_MS;
            LOG.warn("the mirror {} retries: {}", mirror.name(), reason);
        }
    }

    /** Asks for metadata. Fails the link if its address leads to another cluster, where all topics would seem deleted. */
    void describe(SourceLink link, Collection<String> topics, Consumer<MetadataResponseData> then) {
        link.describe(topics, metadata -> {
            String expected = mirror.settings().sourceClusterId();
            if (expected.equals(metadata.clusterId())) {
                then.accept(metadata);
            } else {
                link.fail("that broker belongs to the cluster " + metadata.clusterId() + ", not to " + expected
                        + "; check bootstrap.servers in " + mirror.name() + ".properties");
            }
        });
    }

    /** Takes those partitions from their fetch whose name now belongs to another topic, or to none (M19). */
    void confirmIds(SourceLink link, List<SourcePartition> answered, Runnable then) {
        describe(link, answered.stream().map(one -> one.name.topic()).distinct().toList(), metadata -> {
            answered.stream()
                    .filter(partition -> !partition.isIn(metadata))
                    .forEach(partition -> retry(partition, Errors.INCONSISTENT_TOPIC_ID));
            then.run();
        });
    }

    /** Takes the partition from its fetch until the next lookup. */
    void retry(SourcePartition partition, Cause cause, String reason) {
        partition.leaveFetch();
        partition.failed(cause, reason, loop.now().ms());
        doubt(partition);
    }

    void retry(SourcePartition partition, Errors error) {
        retry(
                partition,
                Cause.SOURCE_FAILS,
                error == Errors.TOPIC_AUTHORIZATION_FAILED
                        ? "the source denies access; allow the mirror's user to read the topic "
                                + partition.name.topic()
                        : "the source answers with " + error);
    }

    private void doubt(SourcePartition partition) {
        doubted.add(partition.name.topic());
        if (nextLookup == null) {
            if (loop.now().ms() - answeredMs > 2 * LONGEST_PAUSE_MS) {
                pauseMs = FIRST_PAUSE_MS;
            }
            lookUpAfter(pauseMs);
        }
    }

    private void lookUpAfter(long ms) {
        if (nextLookup != null) {
            nextLookup.cancel();
        }
        nextLookup = loop.at(loop.now().ms() + ms, this::lookUp);
    }

    private void lookUp() {
        nextLookup = null;
        if (doubted.isEmpty()) {
            return;
        }
        pauseMs = Math.min(LONGEST_PAUSE_MS, 2 * pauseMs);
        try {
            SourceLink link = nextLink();
            // Unless an outcome comes first, another broker is asked then.
            lookUpAfter(link == null ? pauseMs : LONGEST_PAUSE_MS);
            if (link != null) {
                describe(link, doubted, this::found);
            }
        } catch (IOException e) {
            warn(e.getMessage());
            lookupFailed(e.getMessage());
        }
    }

    /** Returns null if no address is known yet, or all are being asked. */
    private SourceLink nextLink() throws IOException {
        List<Endpoint> addresses = Stream.concat(links.bootstrap(mirror.name()).stream(), brokers.stream())
                .distinct()
                .toList();
        for (Endpoint known : List.copyOf(lookups.keySet())) {
            if (!addresses.contains(known)) {
                lookups.remove(known).close();
            }
        }
        if (pauseMs == LONGEST_PAUSE_MS) {
            turn++; // Several lookups have not helped, so this broker's metadata may be stale.
        }
        for (int tried = 0; tried < addresses.size(); tried++) {
            Endpoint address = addresses.get(Math.floorMod(turn, addresses.size()));
            SourceLink link = lookups.computeIfAbsent(address, first -> link(address, this::lookupFailed));
            if (!link.busy()) {
                return link;
            }
            turn++;
        }
        return null;
    }

    private void lookupFailed(String reason) {
        if (pauseMs < LONGEST_PAUSE_MS) {
            turn++;
        }
        lookUpAfter(pauseMs);
        long nowMs = loop.now().ms();
        if (nowMs - answeredMs >= SourcePartition.GRACE_MS) {
            partitions.stream()
                    .filter(partition -> partition.fetch == null && !partition.topicIsGone())
                    .forEach(partition -> partition.failed(Cause.SOURCE_FAILS, reason, nowMs));
        }
    }

    private void found(MetadataResponseData metadata) {
        if (metadata.brokers().isEmpty()) {
            // A broker with ZooKeeper knows no topic either, until its controller has called.
            lookupFailed("the source has no broker in service");
            return;
        }
        answeredMs = loop.now().ms();
        lookUpAfter(pauseMs);
        brokers = metadata.brokers().stream().map(SourceLeaders::address).toList();
        Map<TopicPartition, MetadataResponsePartition> rows = new HashMap<>();
        for (MetadataResponseTopic topic : metadata.topics()) {
            doubted.remove(topic.name());
            topic.partitions().forEach(row -> rows.put(new TopicPartition(topic.name(), row.partitionIndex()), row));
        }
        for (SourcePartition partition : List.copyOf(partitions)) {
            MetadataResponseTopic topic = metadata.topics().find(partition.name.topic());
            if (partition.isIn(metadata)) {
                place(partition, rows.get(partition.name), metadata);
            } else if (topic != null) {
                missing(partition, topic);
            }
        }
    }

    private void missing(SourcePartition partition, MetadataResponseTopic topic) {
        Errors error = Errors.forCode(topic.errorCode());
        if (error == Errors.UNKNOWN_TOPIC_OR_PARTITION) {
            retry(partition, Cause.SOURCE_DELETED, "the source no longer has the topic " + topic.name());
        } else if (error != Errors.NONE) {
            retry(partition, error);
        } else if (topic.topicId().equals(Uuid.ZERO_UUID)) {
            retry(
                    partition,
                    Cause.SOURCE_FAILS,
                    "the source names no topic ids; it needs inter.broker.protocol.version 2.8 or later");
        } else {
            retry(
                    partition,
                    Cause.SOURCE_REPLACED,
                    "the source has another topic named " + topic.name() + " than the one that was copied");
        }
    }

    private void place(SourcePartition partition, MetadataResponsePartition row, MetadataResponseData metadata) {
        MetadataResponseBroker leader = row == null ? null : metadata.brokers().find(row.leaderId());
        if (partition.fetch != null && (leader == null || row.leaderEpoch() <= partition.leaderEpoch)) {
            return;
        }
        if (leader == null) {
            retry(partition, Cause.SOURCE_FAILS, "the partition has no leader at the source");
        } else if (row.leaderEpoch() < partition.copy.lowestSourceEpoch()) {
            retry(
                    partition,
                    Cause.SOURCE_FAILS,
                    "the source's leader epoch is lower than that of the last copied batch or of the switch; wait for"
                            + " elections there, or delete this copy with 'tidemark mirror drop'");
        } else {
            partition.leaveFetch();
            partition.leaderEpoch = row.leaderEpoch();
            partition.fetch =
                    fetches.computeIfAbsent(address(leader), address -> new SourceFetch(loop, this, address, settings));
            partition.fetch.moved(partition);
        }
    }

    private static Endpoint address(MetadataResponseBroker broker) {
        return new Endpoint("", broker.host(), broker.port());
    }
}
