package io.tidemark.broker.coordinator.group;

import static io.tidemark.broker.coordinator.group.GroupRecords.TOPIC;
import static io.tidemark.config.ClientLimit.GROUPS;
import static io.tidemark.config.ClientLimit.MEMBERS;
import static io.tidemark.config.ClientLimit.OFFSETS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.app.PassingClients;
import io.tidemark.config.ClientLimit;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;

/** Fills the limits of groups, offsets and members together, with their reserves, and then loads the groups again. */
public final class GroupFlood extends HandDrivenGroups {
    private static final long HEAP_MB = ClientLimit.heapMegabytes();
    private static final int MOST_GROUPS = (int) GROUPS.forHeap(HEAP_MB);
    private static final int PARTITIONS = 10;
    private static final int AT_ONCE = 100;

    /** Stands for the other parts of a broker, and for the lag of these groups. */
    private static final int OTHER_BYTES = 64 << 20;

    /** The members send no heartbeats. */
    private static final Map<String, String> KEYS =
            Map.of("group.consumer.session.timeout.ms", "1800000", "group.consumer.max.session.timeout.ms", "1800000");

    public static void main(String[] arguments) throws IOException {
        byte[] other = new byte[OTHER_BYTES];
        GroupFlood flood = new GroupFlood();
        flood.root = Path.of(arguments[0]);
        try {
            flood.run();
        } finally {
            flood.stop();
        }
        Reference.reachabilityFence(other);
        System.out.println("the clients go on");
    }

    private static String group(int number) {
        return "a-group-with-a-name-of-the-usual-length-" + number;
    }

    private void run() throws IOException {
        assertThat(HEAP_MB).isEqualTo(256);
        start(KEYS, HEAP_MB);
        serve(PARTITIONS);

        assertThat(flood(number -> PassingClients.commitOf(group(number), TOPIC, 1)))
                .isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(flood(number -> PassingClients.commitOf(group(number % MOST_GROUPS), TOPIC, PARTITIONS)))
                .isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(flood(number -> PassingClients.joinOf(group(1 + number % (MOST_GROUPS - 1)), number, TOPIC)))
                .isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        assertClientsGoOn();

        elect();
        assertClientsGoOn();
    }

    private void assertClientsGoOn() {
        assertThat(listed().size()).isEqualTo(MOST_GROUPS);
        assertThat(groups.room().used(GROUPS)).isEqualTo(MOST_GROUPS);
        for (ClientLimit limit : List.of(OFFSETS, MEMBERS)) {
            long most = ClientLimit.withReserve(limit.forHeap(HEAP_MB));
            assertThat(groups.room().used(limit)).as("%s", limit).isBetween(most - PARTITIONS, most);
        }
        assertThat(commit(group(0))).isEmpty();
        assertThat(PassingClients.errors(call(PassingClients.joinOf(group(1), 0, TOPIC))))
                .isEmpty();
        assertThat(commit("new")).containsExactly(Errors.POLICY_VIOLATION);
    }

    /** Sends numbered requests until one is refused, and returns its error. */
    private Errors flood(IntFunction<AbstractRequest> requests) {
        List<Errors> errors = List.of();
        for (int first = 0; errors.isEmpty(); first += AT_ONCE) {
            List<FakeCall> calls = IntStream.range(first, first + AT_ONCE)
                    .mapToObj(number -> new FakeCall(requests.apply(number)))
                    .toList();
            calls.forEach(apis::handle);
            turnUntil(() -> calls.stream().allMatch(call -> call.answer.isDone()));
            errors = calls.stream()
                    .flatMap(call -> PassingClients.errors(call.answer.join()).stream())
                    .toList();
        }
        return errors.get(0);
    }
}
