package io.tidemark.common.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import io.tidemark.common.client.GroupOffsets.Change;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.internals.CoordinatorKey;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidCommitOffsetSizeException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes offsets through an admin client that records the requests, and refuses those that exceed a batch. */
@Tag("core")
class GroupOffsetsTest {
    /** Each offset takes the room of this name, so 30 fit the usual batch. */
    private static final String LONG = "g".repeat(29_900);

    private final GroupOffsets offsets = new GroupOffsets(
            (Admin) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Admin.class}, this::answer),
            this::await);
    /** The number of offsets in each request. */
    private final List<Integer> requests = new ArrayList<>();
    /** The offsets that the cluster has taken, by group. A share group has plain numbers. */
    private final Map<String, Map<Object, Object>> stored = new HashMap<>();

    private final List<String> notes = new ArrayList<>();
    private int offsetsPerBatch = Integer.MAX_VALUE;
    private String groupWithMembers = "";
    private int unanswered;
    private int mostUnanswered;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # name | metadata | share | offsets | the cluster's batch takes | requests
            1      | 0        | false | 0       | 99999                     | []
            1      | 0        | false | 9000    | 99999                     | [9000]
            1      | 0        | false | 12000   | 99999                     | [10975, 1025]
            29900  | 0        | false | 30      | 99999                     | [30]
            29900  | 0        | false | 70      | 99999                     | [30, 30, 10]
            29900  | 0        | true  | 70      | 99999                     | [30, 30, 10]
            1      | 29900    | false | 31      | 99999                     | [30, 1]
            1      | 0        | false | 7       | 3                         | [7, 4, 2, 2, 3]
            """)
    void everyOffsetArrivesInStepsThatFitABatch(
            int nameLength, int metadataLength, boolean share, int count, int batch, String expected) {
        offsetsPerBatch = batch;
        Change change = new Change("g".repeat(nameLength), share, numbered(count, "m".repeat(metadataLength)));

        offsets.set(change, notes::add);

        assertThat(requests).hasToString(expected);
        assertThat(stored.getOrDefault(change.group(), Map.of()))
                .isEqualTo(
                        share ? Maps.transformValues(change.offsets(), OffsetAndMetadata::offset) : change.offsets());
    }

    @Test
    void stepsAreReportedOnlyIfThereAreSeveral() {
        offsets.set(change(LONG, 30), notes::add);
        offsets.set(change(LONG, 31), notes::add);
        assertThat(notes)
                .containsExactly(
                        LONG + ": one step has set 30 of 31 offsets", LONG + ": one step has set 1 of 31 offsets");
    }

    @Test
    void firstRefusalEndsTheChangeOfOneGroup() {
        groupWithMembers = LONG;
        assertThatThrownBy(() -> offsets.set(change(LONG, 70), notes::add))
                .isInstanceOf(UnknownMemberIdException.class);
        assertThat(requests).containsExactly(30);
    }

    @Test
    void singleOffsetThatExceedsABatchFails() {
        offsetsPerBatch = 0;
        assertThatThrownBy(() -> offsets.set(change("g", 4), notes::add))
                .isInstanceOf(InvalidCommitOffsetSizeException.class);
        assertThat(requests).containsExactly(4, 2, 1);
    }

    @Test
    void failedGroupIsReportedOnceAndTheOthersGetTheirOffsets() {
        groupWithMembers = LONG;
        List<Change> changes = new ArrayList<>(List.of(change(LONG, 25 * 30)));
        IntStream.range(0, 40).forEach(number -> changes.add(change("g" + number, 1)));
        List<String> failed = new ArrayList<>();

        offsets.setAll(changes, (group, failure) -> failed.add(group));

        assertThat(failed).containsExactly(LONG);
        assertThat(stored).hasSize(40);
        assertThat(mostUnanswered).isEqualTo(20);
        assertThat(requests).as("five steps of the failed group are left out").hasSize(20 + 40);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # offsets | members | requests, with 0 for the group itself | notes
            0         | false   | [0]                                   | 0
            30        | false   | [0]                                   | 0
            70        | false   | [30, 10, 0]                           | 2
            70        | true    | [30]                                  | 0
            """)
    void groupIsDeletedOnceItsOffsetsFitABatch(int count, boolean members, String expected, int noted) {
        groupWithMembers = members ? LONG : "";

        KafkaFuture<Void> answer = offsets.deleteGroup(LONG, numbered(count, "").keySet(), notes::add);

        assertThat(requests).hasToString(expected);
        assertThat(answer.isCompletedExceptionally()).isEqualTo(members);
        assertThat(notes).hasSize(noted);
    }

    @Test
    void readingLeavesOutPartitionsWithoutAnOffset() {
        offsets.set(change("g", 1), notes::add);
        stored.get("g").put(new TopicPartition("t", 1), null);
        assertThat(offsets.committed("g", null)).containsExactly(Map.entry(new TopicPartition("t", 0), 100L));
    }

    private static Change change(String group, int count) {
        return new Change(group, false, numbered(count, ""));
    }

    private static Map<TopicPartition, OffsetAndMetadata> numbered(int count, String metadata) {
        Map<TopicPartition, OffsetAndMetadata> all = new HashMap<>();
        for (int number = 0; number < count; number++) {
            all.put(new TopicPartition("t", number), new OffsetAndMetadata(100 + number, metadata));
        }
        return all;
    }

    private <T> T await(KafkaFuture<T> answer) {
        unanswered--;
        try {
            return answer.get();
        } catch (ExecutionException e) {
            throw (KafkaException) e.getCause();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Kafka's classes of results have no public constructors. */
    private Object answer(Object admin, Method call, Object[] arguments) throws ReflectiveOperationException {
        mostUnanswered = Math.max(mostUnanswered, ++unanswered);
        Constructor<?> result = call.getReturnType().getDeclaredConstructors()[0];
        result.setAccessible(true);
        return switch (call.getName()) {
            case "alterConsumerGroupOffsets", "alterShareGroupOffsets" -> {
                Map<?, ?> some = (Map<?, ?>) arguments[1];
                KafkaFuture<?> answer = request(arguments[0], some.size(), Map.of());
                if (!answer.isCompletedExceptionally()) {
                    stored.computeIfAbsent((String) arguments[0], group -> new HashMap<>())
                            .putAll(some);
                }
                yield result.newInstance(answer);
            }
            case "deleteConsumerGroupOffsets" -> {
                Set<?> some = (Set<?>) arguments[1];
                yield result.newInstance(
                        request(arguments[0], some.size(), Maps.asMap(some, one -> Errors.NONE)), some);
            }
            case "deleteConsumerGroups" -> result.newInstance(Map.of(LONG, request(LONG, 0, null)));
            case "listConsumerGroupOffsets" ->
                result.newInstance(Map.of(CoordinatorKey.byGroupId("g"), KafkaFuture.completedFuture(stored.get("g"))));
            default -> throw new UnsupportedOperationException(call.getName());
        };
    }

    private KafkaFuture<?> request(Object group, int size, Object success) {
        requests.add(size);
        KafkaFutureImpl<Object> answer = new KafkaFutureImpl<>();
        if (group.equals(groupWithMembers)) {
            answer.completeExceptionally(Errors.UNKNOWN_MEMBER_ID.exception());
        } else if (size > offsetsPerBatch) {
            answer.completeExceptionally(Errors.INVALID_COMMIT_OFFSET_SIZE.exception());
        } else {
            answer.complete(success);
        }
        return answer;
    }
}
