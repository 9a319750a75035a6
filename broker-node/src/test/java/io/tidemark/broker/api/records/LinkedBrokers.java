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
import java.util.ArrayList;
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
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AfterEach;

/** A real leader, a real follower and the link between them. The test moves the clock. */
abstract class LinkedBrokers extends HandDrivenBroker {
    static final int MIB = 1 << 20;

    final HandDrivenBroker follower = new HandDrivenBroker() {};
    private final Queue<Trip> out = new ArrayDeque<>();
    private final Queue<Trip> atLeader = new ArrayDeque<>();
    private final Queue<Trip> back = new ArrayDeque<>();
    final Set<Long> checked = new HashSet<>();
    TopicState topic;
    PartitionId id;
    long sentBytes;
    long linkStandsUntilMs;
    long diskStandsUntilMs;

    /** The time that each task of the follower's pool takes, such as a sync; 0 for one turn. */
    long taskMs;

    /** All fetches that the follower has sent. */
    final List<FetchRequest> requests = new ArrayList<>();

    long oneWayMs;
    private long taskEndsMs;

    LinkedBrokers(long oneWayMs) {
        this.oneWayMs = oneWayMs;
    }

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
            if (request instanceof FetchRequest sent) {
                requests.add(sent);
            }
            out.add(new Trip(new FakeCall(request), callback, nowMs + oneWayMs));
        }

        @Override
        public void close() {}
    }

    /** Creates the topic with one partition, which broker 1 in the east leads and broker 2 in the west follows. */
    void createTopicAt(int level, String... configs) {
        quorum.apply(new MetadataRecord.LevelFinalized(MetadataLevel.FEATURE, level));
        quorum.register(1, "east", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 1));
        quorum.register(2, "west", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        quorum.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic("t", 1, 2, List.of(), Map.of())), false, "test"));
        configure(configs);
        topic = quorum.get().topic("t");
        id = topic.partition(0).id();
    }

    /** @param overlaps false for a follower that has measured no distance, and so keeps one fetch in flight */
    void startFollower(boolean overlaps, int partitionMaxBytes) throws IOException {
        follower.root = Files.createDirectory(root.resolve("follower"));
        follower.start();
        follower.partitions.directories().only().room().update(1L << 40, 1L << 39);
        ReplicaSettings settings = ReplicaSettings.defaults(2);
        settings.distances().set(overlaps ? Map.of("east", 2 * oneWayMs) : Map.of());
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
                                2, () -> epoch, TestBroker.LISTENER, 500, 1, partitionMaxBytes, 10 * MIB),
                        ofFollower -> 1_000 * taskMs));
        follower.publisher.publish(quorum.get());
    }

    @AfterEach
    void stopFollower() {
        follower.stop();
    }

    /** Lets a millisecond pass. Each task of a pool ends one turn after it began. */
    void tick() throws Exception {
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
            back.add(new Trip(trip.call(), trip.callback(), nowMs + oneWayMs));
        }
        follower.nowMs = nowMs - 1;
        while (!back.isEmpty() && back.peek().arrivesMs() <= nowMs && nowMs >= linkStandsUntilMs) {
            Trip trip = back.remove();
            trip.callback()
                    .answered(new Response((FetchResponse) trip.call().answer.join()));
        }
        if (follower.blocking.isEmpty()) {
            taskEndsMs = nowMs + taskMs;
        }
        if (nowMs < Math.max(diskStandsUntilMs, taskEndsMs)) {
            follower.turn();
        } else {
            step(follower);
            taskEndsMs = nowMs + taskMs;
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

    void write(int bytes) {
        send(topic, 0, MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[bytes])));
    }

    int inFlight() {
        return out.size() + atLeader.size() + back.size();
    }

    long copied() {
        var host = follower.loop.host(id);
        return host == null || host.log() == null ? 0 : host.log().logEndOffset();
    }

    /** Writes at random moments, which are {@code gapMs} apart on average. */
    void writeSteadily(int records, int bytes, int gapMs) throws Exception {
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
}
