package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.Check;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.MonoTime;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.ProducerVerdict;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TierPointer;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that every kind of {@link ReplicaEvent} and of {@link Effect} has a handler. The compiler already refuses a
 * kind without one. This class adds what the compiler cannot see, such as a request that no role answers.
 */
@Tag("core")
class EveryKindTest {
    private static final MonoTime NOW = new MonoTime(0);
    private static final int SELF = 1;
    private static final int OTHER = 2;
    private static final int EPOCH = 4;
    private static final long TOKEN = 7;
    private static final EpochHistory EPOCHS = EpochHistory.of(0, 0);
    private static final OffsetRange RANGE = new OffsetRange(2, 3);

    /** One event of each kind, for a log with the offsets 0 to 9. */
    private static final List<ReplicaEvent> EVENTS = List.of(
            election(SELF, CopyState.NONE),
            new ReplicaEvent.EligibilityChanged(Map.of(), 1),
            new ReplicaEvent.FeedReached(1),
            new ReplicaEvent.PointerMoved(TierPointer.NONE),
            new ReplicaEvent.BaseOffered(EPOCH, 20, 0, EPOCHS, new byte[0]),
            new ReplicaEvent.LogTruncated(0, 10, EPOCHS),
            new ReplicaEvent.Removed(),
            new ReplicaEvent.Tick(),
            new ReplicaEvent.ProduceRequested(TOKEN, (short) 1, 100, 1, ProducerVerdict.FRESH),
            new ReplicaEvent.ProduceRefused(),
            new ReplicaEvent.Unsynced(10),
            new ReplicaEvent.CopyRequested(TOKEN, 10, 10, List.of(), 100),
            new ReplicaEvent.SourceFetched(List.of()),
            new ReplicaEvent.SourceDeleted(2),
            new ReplicaEvent.RecordsGivenUp(TOKEN, 2, 100),
            new ReplicaEvent.RecordsExpired(2),
            new ReplicaEvent.AlterAnswered(1, ErrorCode.NONE, 1, EPOCH, 1, List.of(SELF)),
            new ReplicaEvent.AlterUnknown(1),
            new ReplicaEvent.SessionLeft(new SessionClock()),
            new ReplicaEvent.LeaseRanOut(),
            new ReplicaEvent.SettlementDue(),
            new ReplicaEvent.FetchAnswered(EPOCH, 10, ErrorCode.NONE, EpochAndOffset.UNDEFINED, 10, 0, List.of()),
            new ReplicaEvent.LeaderOffsets(EPOCH, 0, 10),
            new ReplicaEvent.FetchFailed(EPOCH),
            new ReplicaEvent.Written(10),
            new ReplicaEvent.LogStartMoved(2),
            new ReplicaEvent.LogStartStored(0),
            new ReplicaEvent.TransactionsRebuilt(),
            new ReplicaEvent.RecordsDamaged(List.of(RANGE)),
            new ReplicaEvent.RepairEnded(),
            new ReplicaEvent.RepairOrdered(null),
            new ReplicaEvent.RangeRead(OTHER, RANGE, ReplicaEvent.RangeRead.Outcome.WHOLE),
            new ReplicaEvent.LeaveAnswered(-1),
            new ReplicaEvent.Watch(1, false),
            new ReplicaEvent.Unwatch(1));

    private static ReplicaEvent election(int leader, CopyState copy) {
        List<Integer> both = List.of(SELF, OTHER);
        PartitionState state = PartitionState.created(World.PARTITION, both, both, leader);
        return new ReplicaEvent.MetadataChanged(state.withCopy(copy, EPOCH), Map.of(), 0);
    }

    private static Replica replicaIn(Class<?> role) {
        Replica replica =
                new Replica(World.PARTITION, ReplicaSettings.defaults(SELF), 0, 10, 10, EPOCHS, LogFacts.NONE);
        if (role != Idle.class) {
            CopyState copy = role == Preparing.class ? CopyState.MIRRORED.rewound(EPOCH, 5) : CopyState.NONE;
            replica.step(NOW, election(role == Following.class ? OTHER : SELF, copy));
        }
        assertThat(replica.role()).isInstanceOf(role);
        return replica;
    }

    /** Returns the classes that a sealed type permits, directly or through its families. */
    private static List<Class<?>> kindsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses())
                        .flatMap(kind -> kindsOf(kind).stream())
                        .toList()
                : List.of(type);
    }

    static List<Class<?>> roles() {
        return kindsOf(Role.class);
    }

    @Test
    void everyKindOfEventHasOneFamilyAndAnExample() {
        assertThat(ReplicaEvent.class.getPermittedSubclasses()).allMatch(Class::isInterface);
        assertThat(EVENTS)
                .<Class<?>>extracting(Object::getClass)
                .containsExactlyInAnyOrderElementsOf(kindsOf(ReplicaEvent.class));
    }

    @ParameterizedTest
    @MethodSource("roles")
    void everyRoleTakesEveryEventAndOnlyEventsForTheReplicaChangeIt(Class<?> role) {
        for (ReplicaEvent event : EVENTS) {
            Replica replica = replicaIn(role);
            Role before = replica.role();
            if (event instanceof ReplicaEvent.SourceFetched) {
                assertThatThrownBy(() -> replica.step(NOW, event))
                        .isInstanceOf(Check.Violation.class)
                        .hasMessageContaining("only the leader of a mirrored partition");
            } else {
                replica.step(NOW, event);
            }
            if (!(event instanceof ReplicaEvent.ForReplica)) {
                assertThat(replica.role()).as("after %s", event).isSameAs(before);
            }
        }
    }

    @Test
    void replicaThatDoesNotLeadAnswersEveryRequest() {
        List<ReplicaEvent> requests = EVENTS.stream()
                .filter(event -> event.toString().contains("token="))
                .toList();
        assertThat(requests).isNotEmpty();
        for (Class<?> role : List.of(Idle.class, Preparing.class, Following.class)) {
            for (ReplicaEvent request : requests) {
                assertThat(replicaIn(role).step(NOW, request).list())
                        .as("%s in %s", request, role)
                        .singleElement()
                        .asString()
                        .contains("token=" + TOKEN, "NOT_LEADER_OR_FOLLOWER");
            }
        }
    }

    @Test
    void rewoundReplicaLeadsWithTheNewestMetadataOnceItsLogIsTruncated() {
        Replica replica = replicaIn(Preparing.class);
        Map<Integer, BrokerView> brokers = Map.of(OTHER, new BrokerView(OTHER, 9, true));

        replica.step(NOW, new ReplicaEvent.EligibilityChanged(brokers, 1));
        replica.step(NOW, new ReplicaEvent.PointerMoved(TierPointer.NONE));
        assertThat(replica.role()).isInstanceOf(Preparing.class);

        replica.step(NOW, new ReplicaEvent.LogTruncated(0, 5, EPOCHS));
        assertThat(replica.leading().brokers()).isEqualTo(brokers);
    }

    @Test
    void everyKindOfEffectReachesAMethodOfItsOwn() throws ReflectiveOperationException {
        List<Class<?>> reached = new ArrayList<>();
        Class<?>[] handlers = {Effect.Handler.class, Effect.Staging.Cases.class, Effect.Durable.Cases.class};
        Effect.Handler handler = (Effect.Handler) Proxy.newProxyInstance(
                getClass().getClassLoader(), handlers, (self, method, arguments) -> {
                    switch (method.getName()) {
                        case "stage" -> ((Effect.Staging) arguments[0]).match((Effect.Staging.Cases) self);
                        case "store" -> ((Effect.Durable) arguments[0]).match((Effect.Durable.Cases) self);
                        default -> reached.add(method.getParameterTypes()[0]);
                    }
                    return null;
                });

        for (Class<?> kind : kindsOf(Effect.class)) {
            blank(kind).passTo(handler);
        }

        assertThat(reached).isNotEmpty().isEqualTo(kindsOf(Effect.class));
    }

    /** Returns an effect whose components are all zero or null. */
    private static Effect blank(Class<?> kind) throws ReflectiveOperationException {
        Constructor<?> constructor = kind.getDeclaredConstructors()[0];
        return (Effect) constructor.newInstance(Arrays.stream(constructor.getParameterTypes())
                .map(type -> Array.get(Array.newInstance(type, 1), 0))
                .toArray());
    }
}
