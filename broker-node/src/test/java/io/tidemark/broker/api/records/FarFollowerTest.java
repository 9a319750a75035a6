package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.net.RegionRecords;
import io.tidemark.broker.net.peer.FollowerFetchers;
import io.tidemark.broker.net.peer.PeerCallback;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.net.peer.PeerResponse;
import io.tidemark.broker.partition.DamageWatch;
import io.tidemark.broker.partition.loop.MetadataPublisher;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real follower copies from a real leader over a link with a round trip of 50 ms (RK11). The test moves the clock. */
@Tag("core")
class FarFollowerTest extends HandDrivenBroker {
    private static final long ONE_WAY_MS = 25;
    private static final int MIB = 1 << 20;

    private final HandDrivenBroker follower = new HandDrivenBroker() {};
    private final Queue<Trip> out = new ArrayDeque<>();
    private final Queue<Trip> atLeader = new ArrayDeque<>();
    private final Queue<Trip> back = new ArrayDeque<>();
    private final Set<Long> checked = new HashSet<>();
    private TopicState topic;
    private PartitionId id;
    private long sentBytes;
    private long linkStandsUntilMs;
    private long diskStandsUntilMs;

    private record Trip(FakeCall call, PeerCallback callback, long arrivesMs) {}

    private record Response(AbstractResponse body) implements PeerResponse {
        @Override
        public void retainFrame() {}

        @Override
        public void releaseFrame() {}

        @Override
        public int heldBytes() {
            return 0;
        }
    }

    private final class Link implements PeerLink {
        @Override
        public boolean usable() {
            return true;
        }

        @Override
        public void send(AbstractRequest request, PeerCallback callback) {
            out.add(new Trip(new FakeCall(request), callback, nowMs + ONE_WAY_MS));
        }

        @Override
        public void close() {}
    }

    private void createTopic(String... configs) {
        quorum.apply(new MetadataRecord.LevelFinalized(MetadataLevel.FEATURE, MetadataLevel.LATEST));
        quorum.register(1, "east", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 1));
        quorum.register(2, "west", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        quorum.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic("t", 1, 2, List.of(), Map.of())), false, "test"));
        configure("min.insync.racks", "2");
        configure(configs);
        topic = quorum.get().topic("t");
        id = topic.partition(0).id();
        assertThat(topic.partition(0).racks().applies()).isTrue();
    }

    /** @param overlaps false for a follower that has measured no distance, and so keeps one fetch in flight */
    private void startFollower(boolean overlaps, int partitionMaxBytes) throws IOException {
        follower.root = Files.createDirectory(root.resolve("follower"));
        follower.start();
        follower.partitions.directories().only().room().update(1L << 40, 1L << 39);
        ReplicaSettings settings = ReplicaSettings.defaults(2);
        settings.distances().set(overlaps ? Map.of("east", 2 * ONE_WAY_MS) : Map.of());
        follower.publisher =
                new MetadataPublisher(settings, TopicSettings.defaults(LogSettings.DEFAULTS), follower.partitions);
        long epoch = quorum.get().broker(2).epoch();
        follower.loop.wire(
                follower.partitions,
                new FollowerFetchers(
                        follower.loop,
                        endpoint -> new Link(),
                        quorum,
                        new FollowerFetchers.Settings(
                                2, () -> epoch, TestBroker.LISTENER, 500, 1, partitionMaxBytes, 10 * MIB)));
        follower.publisher.publish(quorum.get());
    }

    @AfterEach
    void stopFollower() {
        follower.stop();
    }

    /** Lets a millisecond pass. Each task of a pool ends one turn after it began. */
    private void tick() throws Exception {
        while (!out.isEmpty() && out.peek().arrivesMs() <= nowMs) {
            atLeader.add(out.peek());
            fetch.handle(out.remove().call());
        }
        step(this);
        while (!atLeader.isEmpty() && atLeader.peek().call().answer.isDone()) {
            Trip trip = atLeader.remove();
            for (var ofTopic : response(trip.call()).data().responses()) {
                for (var row : ofTopic.partitions()) {
                    if (row.records() instanceof RegionRecords records) {
                        sentBytes += records.sizeInBytes();
                        row.setRecords(RecordBytes.take(records));
                    }
                }
            }
            back.add(new Trip(trip.call(), trip.callback(), nowMs + ONE_WAY_MS));
        }
        follower.nowMs = nowMs - 1;
        while (!back.isEmpty() && back.peek().arrivesMs() <= nowMs && nowMs >= linkStandsUntilMs) {
            Trip trip = back.remove();
            trip.callback()
                    .answered(new Response((FetchResponse) trip.call().answer.join()));
        }
        if (nowMs < diskStandsUntilMs) {
            follower.turn();
        } else {
            step(follower);
        }
        Field looked = DamageWatch.class.getDeclaredField("looked");
        looked.setAccessible(true);
        ((Set<?>) looked.get(loop.host(id).damage())).forEach(offset -> checked.add((Long) offset));
    }

    private static void step(HandDrivenBroker broker) {
        for (int tasks = broker.blocking.size(); tasks > 0; tasks--) {
            broker.blocking.remove().run();
        }
        broker.turn();
    }

    private void write(int bytes) {
        send(topic, 0, MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[bytes])));
    }

    private long copied() {
        var host = follower.loop.host(id);
        return host == null || host.log() == null ? 0 : host.log().logEndOffset();
    }

    /** Writes at random moments, which are {@code gapMs} apart on average. */
    private void writeSteadily(int records, int bytes, int gapMs) throws Exception {
        for (int ms = 0; ms < 300; ms++) {
            tick();
        }
        Random random = new Random(1);
        for (int written = 0; written < records; tick()) {
            if (random.nextInt(gapMs) == 0) {
                write(bytes);
                written++;
            }
        }
        for (int ms = 0; ms < 300; ms++) {
            tick();
        }
        assertThat(copied()).isEqualTo(records);
        assertThat(loop.host(id).replica().highWatermark()).isEqualTo(records);
    }

    @ParameterizedTest(name = "the fetches overlap: {0}")
    @ValueSource(booleans = {false, true})
    void followerOutsideTheIsrCopiesFasterWithALargerLimitForEachPartition(boolean overlaps) throws Exception {
        createTopic();
        for (int i = 0; i < 400; i++) {
            write(100_000);
            settle();
        }
        quorum.silence();
        quorum.apply(new MetadataRecord.PartitionChanged(
                id, null, List.of(1), null, null, null, null, null, null, null, null));
        configure();
        startFollower(overlaps, 8 * MIB);

        long beganMs = nowMs;
        while (copied() < 400 && nowMs < beganMs + 3_000) {
            tick();
        }

        assertThat(nowMs - beganMs).as("the milliseconds for 40 MB").isLessThan(500);
    }

    @ParameterizedTest(name = "the fetches overlap: {0}")
    @ValueSource(booleans = {false, true})
    void leaderSuspectsNoDamageWhileAFollowerTakesEveryRecord(boolean overlaps) throws Exception {
        createTopic();
        startFollower(overlaps, MIB);
        writeSteadily(400, 100, 10);

        assertThat(checked.size()).as("the batches that were checked").isZero();
    }

    @ParameterizedTest(name = "the fetches overlap: {0}")
    @ValueSource(booleans = {false, true})
    void leaderSuspectsNoDamageWhileAFollowerSyncsEveryRecord(boolean overlaps) throws Exception {
        createTopic("flush.messages", "1");
        startFollower(overlaps, MIB);
        writeSteadily(400, 100, 5);

        assertThat(checked.size()).as("the batches that were checked").isZero();
    }

    @Test
    void recordsCrossTheLinkAboutOnceWhileSegmentsRoll() throws Exception {
        createTopic("segment.bytes", Integer.toString(MIB));
        startFollower(true, MIB);
        writeSteadily(400, 50_000, 5);

        assertThat(sentBytes).isLessThan(400 * 50_000 * 11L / 10);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3})
    void followerGetsEveryRecordThoughItsLinkAndDiskStandStillAtTimes(int seed) throws Exception {
        createTopic("segment.bytes", Integer.toString(MIB));
        startFollower(true, 200_000);
        Random random = new Random(seed);
        int written = 0;
        for (int ms = 0; ms < 12_000; ms++) {
            if (ms < 9_000 && random.nextInt(15) == 0) {
                write(30_000);
                written++;
            }
            if (ms < 9_000 && random.nextInt(600) == 0) {
                linkStandsUntilMs = nowMs + random.nextInt(700);
            }
            if (ms < 9_000 && random.nextInt(300) == 0) {
                diskStandsUntilMs = nowMs + random.nextInt(300);
            }
            tick();
            assertThat(loop.host(id).replica().highWatermark()).isLessThanOrEqualTo(copied());
            assertThat(out.size() + atLeader.size() + back.size()).isLessThanOrEqualTo(8);
        }

        assertThat(follower.loop.host(id).replica().highWatermark()).isEqualTo(written);
    }
}
