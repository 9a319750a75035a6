package io.tidemark.quorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Quantities;
import io.tidemark.model.TopicId;
import io.tidemark.model.codec.RecordCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Departures;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.FenceReasons;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumQuery.HistoryAnswer;
import io.tidemark.model.metadata.QuorumQuery.ReadHistory;
import io.tidemark.model.metadata.QuorumQuery.StatusAnswer;
import io.tidemark.model.metadata.QuorumQuery.StoredEntry;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.ThrottledReplicas;
import io.tidemark.node.NodeFacts;
import io.tidemark.quorum.files.RawEntry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The status of a cluster of which a broker was stopped, while a partition is moved to another one. */
@Tag("core")
class StatusTextTest {
    private static final TopicId TOPIC = new TopicId(1, 1);
    private static final long GIB = 1L << 30;

    private final List<StoredEntry> log = new ArrayList<>();
    private final Departures departures = new Departures(ZoneOffset.UTC);
    private ClusterImage image = ClusterImage.EMPTY;

    private void entry(String time, String reason, MetadataRecord... records) {
        MetadataEntry entry = new MetadataEntry(
                image.tip(),
                Instant.parse("2026-12-23T" + time + "Z").toEpochMilli(),
                new MetadataEntry.Cause("Test", -1, -1, "", reason),
                List.of(records),
                new QuorumReply.Done());
        image = image.apply(image.index() + 1, entry);
        departures.observe(entry);
        log.add(new StoredEntry(image.index(), 1, 0, RecordCodec.encode(entry), -1));
    }

    private static MetadataRecord partition(int number, List<Integer> replicas, List<Integer> isr, boolean moves) {
        return new MetadataRecord.PartitionCreated(new PartitionState(
                new PartitionId(TOPIC, number),
                replicas,
                isr,
                List.of(),
                List.of(),
                1,
                0,
                0,
                false,
                moves ? List.of(4) : List.of(),
                moves ? List.of(3) : List.of(),
                isr.size() < 2 ? Floor.UNKNOWN : Floor.NONE,
                List.of(),
                2));
    }

    @BeforeEach
    void begin() {
        for (int id = 1; id <= 4; id++) {
            entry(
                    "08:00:00",
                    "",
                    new MetadataRecord.BrokerRegistered(
                            id,
                            MetadataRecord.BrokerRegistered.THIS_INDEX,
                            "i",
                            List.of("d" + id),
                            List.of(new Endpoint("PLAINTEXT", "127.0.0.1", 9000 + id)),
                            "",
                            "",
                            1,
                            1,
                            true));
            entry("08:00:01", "", new MetadataRecord.BrokerUnfenced(id, image.index()));
        }
        entry(
                "09:00:00",
                "",
                new MetadataRecord.ConfigSet(ConfigResource.CLUSTER_DEFAULT, ClusterImage.MIN_ISR_KEY, "2"),
                new MetadataRecord.ConfigSet(ConfigResource.broker(4), ThrottledReplicas.FOLLOWER_RATE_KEY, "1000000"),
                new MetadataRecord.TopicCreated("orders", TOPIC),
                new MetadataRecord.ConfigSet(ConfigResource.topic("orders"), ThrottledReplicas.FOLLOWER_KEY, "2:4"),
                partition(0, List.of(1, 2), List.of(1), false),
                partition(1, List.of(1, 2), List.of(1), false),
                partition(2, List.of(1, 3, 4), List.of(1, 3), true));
        entry(
                "17:53:06",
                FenceReasons.SHUTDOWN_COMPLETE,
                new MetadataRecord.BrokerFenced(2, image.broker(2).epoch()));
    }

    private ClusterStatus status() {
        ClusterStatus status = ClusterStatus.of(List.of(
                new StatusProbe.Result(
                        new QuorumVoter(101, "127.0.0.1", 9101),
                        new StatusAnswer(
                                101,
                                101,
                                1,
                                image.index(),
                                image.index(),
                                0,
                                image.digest(),
                                image,
                                Map.of(),
                                List.of()),
                        null),
                new StatusProbe.Result(new QuorumVoter(102, "127.0.0.1", 9102), null, "connection refused")));
        NodeFacts.Copy copy = new NodeFacts.Copy("orders-2", 4, 14_862, 32_492);
        return status.with(departures)
                .with(Map.of(
                        101, new NodeFacts("0.3", null, 260_000, -1, 40 * GIB, 60 * GIB, List.of()),
                        1,
                                new NodeFacts(
                                        "1.1",
                                        "0a1b2c3d",
                                        93_900_000,
                                        3 * GIB / 2,
                                        40 * GIB,
                                        60 * GIB,
                                        List.of(copy))));
    }

    @Test
    void textShowsNodesImpactAndMoves() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new StatusText(new PrintStream(bytes, true, StandardCharsets.UTF_8)).print(status());
        assertThat(bytes.toString(StandardCharsets.UTF_8).lines().map(String::stripTrailing))
                .containsExactly("""
                        controller  address               role      disk free  version         commit    up
                        101         127.0.0.1:9101        active    40.0 GiB   0.3             -         4 min
                        102         127.0.0.1:9102        unreachable: connection refused

                        broker      address               leaders  replicas  data       disk free  version         commit    up          state
                        1           127.0.0.1:9001        3        3         1.5 GiB    40.0 GiB   1.1             0a1b2c3d  1 d 2 h     in service
                        2           127.0.0.1:9002        0        2         -          -          -               -         -           stopped in order at 17:53:06
                        3           127.0.0.1:9003        0        1         -          -          -               -         -           in service
                        4           127.0.0.1:9004        0        1         -          -          -               -         -           in service

                        1 topic, 3 partitions
                        acks=all refused on 2 partitions: 1 in sync, min ISR 2; broker 2 stopped in order at 17:53:06 (orders-0, orders-1)
                          orders-0: leader 1, leader epoch 0, ISR [1], ELR [], min ISR 2, replicas [1, 2], partition epoch 0, floor unknown
                          orders-1: leader 1, leader epoch 0, ISR [1], ELR [], min ISR 2, replicas [1, 2], partition epoch 0, floor unknown
                        reassignments in progress:
                          orders-2: 3 -> 4, 14,862 of 32,492 records, throttled
                        """.lines().toArray(String[]::new));
    }

    @Test
    void jsonHasTheSameFacts() {
        assertThat(StatusJson.of(status()))
                .contains(
                        "\"refused\":\"acks-all\",\"why\":\"1 in sync, min ISR 2; broker 2 stopped in order at 17:53:06\"",
                        "\"partitions\":[\"orders-0\",\"orders-1\"]",
                        "\"removing\":[3],\"adding\":[4],\"throttled\":true",
                        "{\"broker\":4,\"copied\":14862,\"records\":32492}",
                        "\"left\":\"stopped\",\"leftMs\":1",
                        "\"leaders\":3,\"replicas\":3,\"version\":\"1.1\",\"uptimeMs\":93900000,\"dataBytes\":1610612736",
                        "\"diskFreeBytes\":42949672960,\"diskBytes\":64424509440,\"commit\":\"0a1b2c3d\"",
                        "\"version\":\"0.3\"",
                        "\"commit\":null");
    }

    @Test
    void absentBrokerHasOneProblemAndTheImpactComesFirst() {
        assertThat(status().problems())
                .startsWith("acks=all refused on 2 partitions: 1 in sync, min ISR 2; broker 2 stopped in order at"
                        + " 17:53:06 (orders-0, orders-1)")
                .contains("broker 2 stopped in order at 17:53:06");
    }

    /** Answers with a few entries at a time, as a controller does. */
    private HistoryAnswer read(ReadHistory query) {
        return new HistoryAnswer(
                log.stream()
                        .filter(entry -> entry.index() >= query.fromIndex())
                        .limit(700)
                        .toList(),
                image.index(),
                List.of(),
                List.of());
    }

    /** The first attempt covers only the latest entries. */
    @Test
    void departureIsFoundInTheLogHoweverLongAgo() throws IOException {
        for (int i = 0; i < 5_000; i++) {
            entry("18:00:00", "");
        }
        assertThat(DepartureSearch.search(this::read, image, 60_000).in(image).departure(2))
                .isEqualTo(departures.in(image).departure(2))
                .isNotNull();
        assertThat(DepartureSearch.search(this::read, image, -1).in(image).departure(2))
                .as("no time for it")
                .isNull();
    }

    /** Each active controller begins its term with an entry of Ratis that lists the members. */
    @Test
    void departureIsFoundAfterAChangeOfTheActiveController() throws IOException {
        byte[] members = RaftConfigurationProto.newBuilder()
                .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("101")))
                .build()
                .toByteArray();
        entry("18:00:00", "");
        log.set(log.size() - 1, new StoredEntry(image.index(), 2, RawEntry.Kind.CONFIGURATION.ordinal(), members, -1));
        assertThat(DepartureSearch.search(this::read, image, 60_000).in(image).departure(2))
                .isEqualTo(departures.in(image).departure(2))
                .isNotNull();
    }

    @ParameterizedTest
    @CsvSource({
        "-1, -, -",
        "0, 0 B, 0 s",
        "1023, 1023 B, 1 s",
        "59999, 58.6 KiB, 59 s",
        "3600000, 3.4 MiB, 1 h 0 min",
        "100000000, 95.4 MiB, 1 d 3 h"
    })
    void quantitiesAreShort(long number, String bytes, String time) {
        assertThat(Quantities.bytes(number)).isEqualTo(bytes);
        assertThat(Quantities.time(number)).isEqualTo(time);
    }
}
