package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.tidemark.model.TopicId;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.FileDefaults;
import io.tidemark.model.metadata.HeapLimit;
import io.tidemark.model.metadata.MetadataRecord.AclCreated;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.NodeHeap;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.NewTopic;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.QuotaEntity;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import io.tidemark.model.metadata.Secret;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** R7.140 and R7.141, with heaps of a few megabytes. */
@Tag("core")
class HeapRoomTest {
    private static final String DONE = "done";
    private static final String TIMEOUT = "consumer.session.timeout.ms";
    private static final ScramKeys KEYS = new ScramKeys(new byte[] {1}, new byte[] {2}, new byte[] {3}, 4096);

    private final TestCluster c = TestCluster.bootstrapped(Map.of(Deletion.RETENTION, "60000"));

    @Test
    void smallestHeapLimitsTheTopicsAlsoWhileItsBrokerIsDown() {
        brokers(8, 1, 8);
        c.fence(2);
        List<NewTopic> topics =
                IntStream.range(0, 26).mapToObj(i -> topic("t" + i, 1, 1)).toList();
        assertThat(outcomes(new QuorumCommand.CreateTopics(topics, true, "me"))).endsWith(refusalOf("t25"));
        assertThat(outcomes(new QuorumCommand.CreateTopics(topics, false, "me")))
                .endsWith(DONE, refusalOf("t24"), refusalOf("t25"));
        assertThat(c.image.topics()).hasSize(24);
        assertThat(HeapLimit.warnings(c.image)).singleElement().asString().startsWith("the cluster has 24 topics");
        assertThat(create("__transaction_state", 50, 1)).isEqualTo(DONE);
    }

    private static String refusalOf(String topic) {
        return "topic " + topic + " does not fit: the cluster would have 25 topics, and the heap of broker 2 (1 MB)"
                + " allows 24; delete unused topics with 'tidemark topic delete --purge', erase deleted ones with"
                + " 'tidemark topic purge', or give that node a larger heap";
    }

    @Test
    void partitionsOfTheClusterAndReplicasOfABrokerAreLimited() {
        brokers(1, 1, 1);
        assertThat(create("wide", 101, 1)).contains("the cluster would have 101 partitions");
        assertThat(create("t", 41, 3)).contains("would have 41 replicas");
        assertThat(create("t".repeat(200), 21, 3)).contains("would have 42 replicas");
        assertThat(create("t", 39, 3)).isEqualTo(DONE);
        assertThat(grow(41)).contains("would have 41 replicas");
        assertThat(grow(40)).isEqualTo(DONE);
    }

    @Test
    void heapOfAControllerCountsTwiceUntilItIsRemoved() {
        brokers(8);
        c.run(new QuorumCommand.NoteFile(101, Map.of(NodeHeap.KEY, "1"), List.of()));
        assertThat(create("t", 201, 1)).contains("the heap of controller 101 (1 MB) allows 200");
        c.run(new QuorumCommand.NoteFile(102, Map.of(NodeHeap.KEY, "2"), List.of(102)));
        assertThat(create("t", 201, 1)).isEqualTo(DONE);
    }

    @Test
    void fullBrokerIsAvoidedAndGetsNoReassignment() {
        brokers(1, 8);
        assertThat(create("t", 68, 1)).isEqualTo(DONE);
        assertThat(create("u", 6, 1)).isEqualTo(DONE);
        assertThat(c.image.partitionsOf(1)).hasSize(34);
        List<QuorumCommand.Reassignment> moves = c.image.topic("u").partitions().stream()
                .map(partition -> new QuorumCommand.Reassignment(partition.id(), List.of(1)))
                .toList();
        assertThat(outcomes(new QuorumCommand.AlterReassignments(moves, true, "me")))
                .startsWith(DONE)
                .last()
                .asString()
                .startsWith("the heap of broker 1");
    }

    @Test
    void deletedTopicTakesItsRoomUntilItIsPurged() {
        brokers(2);
        create("t", 80, 1);
        brokers(1);
        TopicId id = c.image.topic("t").id();
        c.run(new QuorumCommand.DeleteTopics(List.of(new QuorumCommand.TopicRef("", id)), "me"));
        assertThat(create("u", 1, 1)).contains("would have 81 replicas");
        c.run(new QuorumCommand.PurgeTopics(List.of(c.image.undo().deletion(id).ref()), "", "me"));
        assertThat(create("u", 40, 1)).isEqualTo(DONE);
    }

    @Test
    void restoresAndMirrorsAreLimitedToo() {
        brokers(1);
        var copy = new BackupOrder.NewCopy("t", 41, 1, Map.of(), 0, 0);
        assertThat(outcome(new QuorumCommand.BeginRestore(
                        new BackupOrder.Begin("key", List.of(copy), false, false), "me")))
                .contains("would have 41 replicas");
        var settings = new Mirror.Settings("east", List.of("*"), 0, 1, Map.of(), true);
        c.run(new QuorumCommand.OrderMirror(new MirrorOrder.Start("m", Mirror.NO_VERSION, settings), "me"));
        var follow = new MirrorOrder.Follow(
                "m", c.image.mirrors().named("m").version(), List.of(source("large", 41), source("small", 40)));
        assertThat(outcomes(new QuorumCommand.OrderMirror(follow, "me")))
                .satisfiesExactly(
                        large -> assertThat(large).contains("would have 41 replicas"),
                        small -> assertThat(small).isEqualTo(DONE));
        assertThat(c.image.allTopics()).hasSize(1);
    }

    private static MirrorOrder.SourceTopic source(String name, int partitions) {
        return new MirrorOrder.SourceTopic(name, new TopicId(1, partitions).toString(), partitions, 0, Map.of());
    }

    @Test
    void usersQuotasAndAclsAreLimitedAndCanStillBeChangedPastTheLimit() {
        brokers(2);
        assertLimit(80, "SCRAM credentials", name -> user(name, KEYS));
        assertLimit(80, "quota values", name -> quota(name, 1.0));
        assertLimit(400, "ACLs", HeapRoomTest::acl);
        brokers(1);
        assertThat(List.of(user("n0", KEYS), user("n1", null), quota("n0", 2.0), quota("n1", null)))
                .allMatch(command -> outcome(command).equals(DONE));
    }

    @Test
    void settingsCountByTheirLength() {
        brokers(1);
        long room = (200 - c.image.heapUse().of(HeapLimit.SETTINGS, -1)) / 5;
        assertThat(outcome(setting(ConfigResource.CLUSTER_DEFAULT, "unknown.key", "x".repeat(200 * 128))))
                .contains("settings, and the heap of broker 1");
        Function<String, ConfigResource> group = name -> new ConfigResource(ConfigResource.Type.GROUP, name);
        assertLimit(room, "settings", name -> setting(group.apply(name), TIMEOUT, "50000"));
        assertThat(outcome(setting(group.apply("n0"), TIMEOUT, "60000"))).isEqualTo(DONE);
    }

    @Test
    void limitsShareOneHeap() {
        brokers(8);
        assertThat(create("t", 320, 1)).isEqualTo(DONE);
        assertThat(outcome(acls(0, 1_000))).contains("the heap of broker 1 (8 MB) has 4 MB for metadata and clients");
        assertThat(outcome(acls(0, 100))).isEqualTo(DONE);
    }

    @Test
    void topicsGetWhatClientsLeaveAndAnOperatorCanStillAct() {
        brokers(8, 8);
        c.run(new QuorumCommand.ReportHeap(2, c.epoch(2), 4 << 20));
        assertThat(create("t", 1, 2)).contains("the heap of broker 2 (8 MB)", "groups and producers 5 MB");
        assertThat(HeapLimit.takesReplicas(c.image, 2)).isFalse();
        assertThat(HeapLimit.warnings(c.image)).singleElement().asString().startsWith("the heap of broker 2");
        assertThat(outcome(quota("greedy", 1.0))).isEqualTo(DONE);

        assertThat(c.run(new QuorumCommand.ReportHeap(2, c.epoch(2) - 1, 0))).isInstanceOf(QuorumReply.Refused.class);
        c.run(new QuorumCommand.ReportHeap(2, c.epoch(2), 1 << 20));
        assertThat(create("t", 1, 2)).isEqualTo(DONE);
    }

    @Test
    void clientsKeepAPartOfAHeapThatIsTooSmallForTheMetadata() {
        brokers(64);
        create("t", 2_000, 1);
        brokers(16);
        assertThat(NodeHeap.ofBroker(c.image, 1).limitOfClients(false)).isEqualTo(1 << 20);
        assertThat(create("__consumer_offsets", 50, 1)).isEqualTo(DONE);
    }

    /** A snapshot counts all entries anew. */
    @AfterEach
    void countsOfTheFoldAreRight() {
        assertThat(SnapshotCodec.decode(SnapshotCodec.encode(c.image)).heapUse().bytesOn(1))
                .isEqualTo(c.image.heapUse().bytesOn(1));
    }

    @Test
    void defaultHeapHoldsTheAclsOfTheLastRelease() {
        brokers(512);
        c.run(new QuorumCommand.NoteFile(101, Map.of(NodeHeap.KEY, "256"), List.of()));
        assertThat(create("t", 9_000, 1)).isEqualTo(DONE);
        for (int first = 0; first < AclChanges.MAX_ACLS; first += 10_000) {
            assertThat(outcome(acls(first, 10_000))).isEqualTo(DONE);
        }
    }

    @Test
    void commandCostsNoMoreInAFullCluster() {
        brokers(512);
        List<QuorumCommand> commands = List.of(
                acl("new"),
                user("new", KEYS),
                quota("new", 1.0),
                setting(new ConfigResource(ConfigResource.Type.GROUP, "new"), TIMEOUT, "50000"),
                new QuorumCommand.CreateTopics(List.of(topic("new", 1, 1)), false, "me"));
        commands.forEach(this::allocatedBy);
        List<Long> empty = commands.stream().map(this::allocatedBy).toList();
        for (int i = 0; i < 1_000; i++) {
            c.image = Decision.after(
                    c.image,
                    Stream.of(
                                    acl("n" + i),
                                    user("n" + i, KEYS),
                                    quota("n" + i, 1.0),
                                    setting(new ConfigResource(ConfigResource.Type.GROUP, "n" + i), TIMEOUT, "50000"),
                                    new QuorumCommand.CreateTopics(List.of(topic("n" + i, 1, 1)), false, "me"))
                            .flatMap(command -> c.decide(command).records().stream())
                            .toList());
        }
        assertThat(IntStream.range(0, commands.size()).mapToLong(i -> allocatedBy(commands.get(i)) / empty.get(i)))
                .as("the factors by which the work has grown")
                .allMatch(factor -> factor < 2);
    }

    /** A walk through a map of the image allocates for each entry. */
    private long allocatedBy(QuorumCommand command) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        assertThat(c.decide(command).records()).isNotEmpty();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    private void assertLimit(long room, String subject, Function<String, QuorumCommand> adding) {
        for (int i = 0; i < room; i++) {
            assertThat(outcome(adding.apply("n" + i))).isEqualTo(DONE);
        }
        assertThat(outcome(adding.apply("one more"))).contains(subject + ", and the heap of broker 1");
        assertThat(c.lastRecords).isEmpty();
    }

    private static QuorumCommand user(String name, ScramKeys keys) {
        var change = new QuorumCommand.CredentialChange(new ScramUser(name, ScramUser.SHA_256), keys);
        return new QuorumCommand.AlterScramCredentials(
                List.of(change), new Secret(new byte[Secret.RANDOM_BYTES]), "me");
    }

    private static QuorumCommand quota(String user, Double value) {
        var change = new QuorumCommand.QuotaChange(
                new QuotaEntity(new TreeMap<>(Map.of(QuotaEntity.USER, user))),
                List.of(new QuorumCommand.QuotaEdit("producer_byte_rate", value)));
        return new QuorumCommand.AlterClientQuotas(List.of(change), false, "me");
    }

    private static QuorumCommand acl(String topic) {
        return new QuorumCommand.CreateAcls(List.of(grant(topic)), "me");
    }

    private static QuorumCommand acls(int first, int count) {
        return new QuorumCommand.CreateAcls(
                IntStream.range(first, first + count)
                        .mapToObj(i -> grant("t" + i))
                        .toList(),
                "me");
    }

    private static AclCreated grant(String topic) {
        return new AclCreated(
                UUID.randomUUID(), new Acl((byte) 2, topic, Acl.LITERAL, "User:a", "*", (byte) 3, (byte) 3));
    }

    private static QuorumCommand setting(ConfigResource resource, String key, String value) {
        var edit = new QuorumCommand.ConfigEdit(QuorumCommand.ConfigEdit.Kind.SET, key, value);
        return new QuorumCommand.AlterConfigs(
                List.of(new QuorumCommand.ConfigChange(resource, false, List.of(edit))), false, "me");
    }

    /** Starts the brokers 1, 2 and so on with these heaps, or starts them again. */
    private void brokers(int... megabytes) {
        for (int id = 1; id <= megabytes.length; id++) {
            TestCluster.Return how = c.image.broker(id) == null ? TestCluster.Return.UNCLEAN : TestCluster.Return.CLEAN;
            c.run(c.returning(id, how).with(new FileDefaults(true, Map.of(NodeHeap.KEY, "" + megabytes[id - 1]))));
            c.unfence(id);
        }
    }

    private static NewTopic topic(String name, int partitions, int replicas) {
        return new NewTopic(name, partitions, replicas, List.of(), Map.of());
    }

    private String create(String name, int partitions, int replicas) {
        return outcome(new QuorumCommand.CreateTopics(List.of(topic(name, partitions, replicas)), false, "me"));
    }

    private String grow(int count) {
        return outcome(new QuorumCommand.CreatePartitions(
                List.of(new QuorumCommand.Growth("t", count, List.of())), false, "me"));
    }

    private String outcome(QuorumCommand command) {
        return outcomes(command).get(0);
    }

    /** Returns the message of each row, or that of the whole command. */
    private List<String> outcomes(QuorumCommand command) {
        QuorumReply reply = c.run(command);
        if (reply instanceof QuorumReply.Rows rows) {
            return rows.rows().stream()
                    .map(row -> text(row.error(), row.message()))
                    .toList();
        } else if (reply instanceof QuorumReply.Refused refused) {
            return List.of(text(refused.error(), refused.message()));
        }
        return ((QuorumReply.Topics) reply)
                .results().stream().map(row -> text(row.error(), row.message())).toList();
    }

    private static String text(ErrorCode error, String message) {
        assertThat(error).as(message).isIn(ErrorCode.NONE, ErrorCode.POLICY_VIOLATION);
        return error == ErrorCode.NONE ? DONE : message;
    }
}
