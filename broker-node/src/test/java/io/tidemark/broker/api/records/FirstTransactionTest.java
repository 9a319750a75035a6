package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.api.transactions.TransactionApis;
import io.tidemark.broker.controllers.QuorumMembership;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.coordinator.transaction.TransactionLevel;
import io.tidemark.broker.coordinator.transaction.Transactions;
import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.Request;
import io.tidemark.broker.core.transaction.TransactionPartition;
import io.tidemark.broker.core.transaction.TransactionSettings;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.TopicState;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions in a cluster of metadata level 1, whose broker 2 and controller 102 may be too old for them (T1.5). */
@Tag("cluster")
class FirstTransactionTest extends HandDrivenBroker {
    private static final Producer PRODUCER = new Producer(7, (short) 0);

    private final Map<Integer, Integer> voters = new HashMap<>(Map.of(101, MetadataLevel.LATEST, 102, 3));
    private TransactionContext context;
    private Transactions transactions;
    private TopicState topic;

    @BeforeEach
    void clusterOfLevelOne() {
        quorum.apply(new MetadataRecord.LevelFinalized(1));
        register(1, MetadataLevel.LATEST);
        QuorumMembership members = new QuorumMembership() {
            @Override
            public CompletionStage<BalanceReport> balance() {
                return CompletableFuture.failedFuture(new IllegalStateException("no controller answers"));
            }

            @Override
            public CompletionStage<QuorumQuery.MembersAnswer> members() {
                return quorum.members();
            }

            @Override
            public CompletionStage<Map<Integer, Integer>> voterLevels() {
                return CompletableFuture.completedFuture(Map.copyOf(voters));
            }
        };
        context = new TransactionContext(
                1,
                TestBroker.LISTENER,
                TransactionSettings.DEFAULTS,
                1 << 20,
                quorum,
                partitions,
                null,
                new TransactionLevel(1, quorum, quorum, members),
                image -> {},
                null,
                null,
                System::currentTimeMillis,
                () -> TrustedTime.at(System.currentTimeMillis()),
                () -> 0);
        transactions = new Transactions(context);
        topic = open("t");
    }

    private void register(int broker, int reads) {
        List<Endpoint> endpoints = List.of(new Endpoint(TestBroker.LISTENER, "127.0.0.1", broker));
        long epoch = quorum.get().index() + 1;
        quorum.apply(new MetadataRecord.BrokerRegistered(
                broker, -1, "reads-" + reads, List.of("dir"), endpoints, "", "", 1, reads, true));
        quorum.apply(new MetadataRecord.BrokerUnfenced(broker, epoch));
    }

    @ParameterizedTest
    @ValueSource(strings = {"init", "add", "register", "verify"})
    void firstRequestRaisesTheLevelToThreeAndNoFurther(String kind) {
        register(2, 3);

        assertThat(ask(kind).error()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        assertThat(quorum.get().level()).isEqualTo(3);
        assertThat(ask(kind).error()).isIn(ErrorCode.NOT_COORDINATOR, ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(raises()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"init", "add", "register", "verify"})
    void noRequestReachesTheCoordinatorWhileANodeIsOld(String kind) {
        startCoordinator();
        register(2, 1);

        assertThat(ask(kind)).isEqualTo(Answer.undecided(ErrorCode.COORDINATOR_NOT_AVAILABLE));
        assertThat(raises()).isZero();
    }

    @Test
    void refusalNamesEveryOldNode() {
        register(2, 1);
        voters.put(102, 1);

        TransactionLevel.Refusal refusal = check().orElseThrow();

        assertThat(refusal.error()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(refusal.message()).contains(": controller 102 (reads 1), broker 2 (reads 1);");
    }

    /** A client gets no fatal error where a retriable one is true (T1.3). */
    @Test
    void controllerThatIsDownIsWorthARetry() {
        voters.put(102, 0);

        TransactionLevel.Refusal refusal = check().orElseThrow();

        assertThat(refusal.error()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(refusal.message()).contains("controllers [102]");
    }

    @Test
    void lookingForACoordinatorLeavesTheWayBackOpen() {
        assertThat(check()).isEmpty();
        startCoordinator();

        assertThat(raises()).isZero();
    }

    @Test
    void markerOfAnAdministratorIsRefusedWhileANodeIsOld() {
        register(2, 1);

        assertThat(abort()).containsOnlyKeys(Errors.UNSUPPORTED_VERSION);
        assertThat(loop.host(topic.partition(0).id()).log().logEndOffset()).isZero();
    }

    @Test
    void markerOfAnAdministratorRaisesTheLevel() {
        assertThat(abort()).containsOnlyKeys(Errors.NONE);
        assertThat(quorum.get().level()).isEqualTo(3);
    }

    @Test
    void transactionsOfAnEarlierVersionRaiseTheLevelOnceTheLastNodeIsUpgraded() {
        TopicState states = open(TransactionContext.TOPIC);
        byte[] key = MessageUtil.toCoordinatorTypePrefixedBytes(new TransactionLogKey().setTransactionalId("expired"));
        ByteBuffer tombstone = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(key, null))
                .buffer();
        loop.host(states.partition(0).id())
                .coordinator()
                .appendDecided(tombstone, 0, states.partition(0).leaderEpoch());
        register(2, 1);
        transactions.published(quorum.get());
        settle();
        assertThat(raises()).isZero();

        register(2, 3);

        Awaitility.await().pollInSameThread().until(() -> {
            nowMs += 10_000;
            settle();
            return quorum.get().level() == 3;
        });
    }

    private void startCoordinator() {
        open(TransactionContext.TOPIC);
        transactions.published(quorum.get());
        settle();
    }

    private Optional<TransactionLevel.Refusal> check() {
        return context.level().check().toCompletableFuture().join();
    }

    private long raises() {
        return quorum.commands.stream()
                .filter(QuorumCommand.FinalizeLevel.class::isInstance)
                .count();
    }

    /** A client asks, or a leader that has received its records or offsets. */
    private Answer ask(String kind) {
        TransactionPartition partition =
                new TransactionPartition("t", topic.partition(0).id());
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        switch (kind) {
            case "init" -> transactions.submit(new Request.Init("id", Producer.NONE, 1_000, 0), answer::complete);
            case "add" -> transactions.submit(new Request.Add("id", PRODUCER, List.of(partition), 0), answer::complete);
            case "register" ->
                loop.transactions().ask(new Request.Register("id", PRODUCER, List.of(partition)), answer::complete);
            default -> loop.transactions().ask(new Request.Verify("id", PRODUCER, partition), answer::complete);
        }
        settle();
        return answer.getNow(null);
    }

    private Map<Errors, Integer> abort() {
        WriteTxnMarkersRequest.TxnMarkerEntry marker = new WriteTxnMarkersRequest.TxnMarkerEntry(
                PRODUCER.id(),
                PRODUCER.epoch(),
                0,
                TransactionResult.ABORT,
                List.of(new TopicPartition("t", 0)),
                (short) 0);
        FakeCall call = new FakeCall(new WriteTxnMarkersRequest.Builder(List.of(marker)).build());
        TransactionApis.handlers(context, transactions, group -> Optional.empty())
                .get(ApiKeys.WRITE_TXN_MARKERS)
                .handle(call);
        settle();
        return call.answer.getNow(null).errorCounts();
    }
}
