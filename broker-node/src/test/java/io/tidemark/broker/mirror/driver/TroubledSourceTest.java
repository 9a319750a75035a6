package io.tidemark.broker.mirror.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.core.mirror.driver.SourceCluster;
import io.tidemark.server.BrokerCluster;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads a source that has many groups, and groups, topics or brokers that fail or hang. */
@Tag("long")
class TroubledSourceTest {
    private final Map<String, String> file = new HashMap<>();
    private final AdminSource source = new AdminSource(() -> Map.copyOf(file));
    private MockKafka kafka;

    private void start(boolean old, int groups) throws IOException {
        kafka = new MockKafka(old);
        IntStream.range(0, groups).forEach(number -> kafka.groups.add("g" + number));
        file.put("bootstrap.servers", kafka.bootstrap());
    }

    @AfterEach
    void stop() throws IOException {
        source.close();
        kafka.close();
    }

    private SourceCluster.Groups round() {
        source.clusterId();
        kafka.requests.clear();
        return source.groups(false);
    }

    private void awaitAllGroups() {
        await().atMost(BrokerCluster.PATIENCE)
                .pollInSameThread()
                .untilAsserted(() -> assertThat(round().groups()).hasSameSizeAs(kafka.groups));
    }

    @ParameterizedTest
    @CsvSource({"true,500", "false,12"})
    void fiveHundredGroupsAreReadInOneRound(boolean old, int mostRequests) throws IOException {
        start(old, 500);
        SourceCluster.Groups read = round();
        assertThat(read.problems()).isEmpty();
        assertThat(read.groups())
                .hasSize(500)
                .allMatch(
                        group -> group.id().equals("g" + group.offsets().get(0).offset()));
        assertThat(Collections.frequency(kafka.requests, ApiKeys.OFFSET_FETCH)).isLessThanOrEqualTo(mostRequests);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void groupWhoseCoordinatorLoadsBlocksNeitherGroupsNorSettings(boolean old) throws IOException {
        start(old, 9);
        kafka.errors.put("g3", Errors.COORDINATOR_LOAD_IN_PROGRESS);
        SourceCluster.Groups read = round();
        assertThat(source.settings(List.of("t"))).containsOnlyKeys("t");
        assertThat(read.groups()).hasSize(8);
        assertThat(read.problems()).singleElement().asString().contains("group g3", "loading");
    }

    @ParameterizedTest
    @CsvSource({"true,g3", "false,g3", "false,s3"})
    void groupThatHangsDelaysOnlyOneRound(boolean old, String slow) throws IOException {
        start(old, 30);
        kafka.groups.addAll(old ? List.of() : List.of("s0", "s3", "s6"));
        file.put("request.timeout.ms", "1000");
        kafka.hanging.add(slow);
        for (int i = 0; i < 2; i++) {
            SourceCluster.Groups read = round();
            assertThat(read.groups()).hasSize(kafka.groups.size() - 1);
            assertThat(read.problems()).singleElement().asString().contains("group " + slow + ":", "in time");
        }
        assertThat(Collections.frequency(kafka.requests, ApiKeys.LIST_GROUPS))
                .as("the second round has needed no second attempt")
                .isEqualTo(3);
        file.put("client.id", "connects anew");
        assertThat(round().groups()).hasSize(kafka.groups.size() - 1);
        kafka.hanging.clear();
        awaitAllGroups();
    }

    @Test
    void brokerThatHangsBlocksOnlyItsOwnGroups() throws IOException {
        start(false, 30);
        file.put("request.timeout.ms", "1000");
        round();
        kafka.hanging.add(1);
        for (int i = 0; i < 2; i++) {
            SourceCluster.Groups read = round();
            assertThat(read.groups()).hasSize(20);
            assertThat(read.problems()).anyMatch(line -> line.contains("broker 1"));
        }
        kafka.hanging.clear();
        awaitAllGroups();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void groupWithoutCoordinatorIsMissedButADeletedOneIsNot(boolean old) throws IOException {
        start(old, 3);
        round();
        kafka.orphans.add("g1");
        kafka.groups.remove("g2");
        assertThat(round().problems()).singleElement().asString().contains("group g1:", "not available");
    }

    @Test
    void errorInOnePartitionOfAShareGroupIsNotTakenForAMissingOffset() throws IOException {
        start(false, 0);
        kafka.groups.addAll(List.of("s0", "s3"));
        kafka.errors.put("s3", Errors.LEADER_NOT_AVAILABLE);
        assertThat(round().groups())
                .flatMap(SourceCluster.Group::offsets)
                .map(SourceCluster.Offset::offset)
                .containsExactly(0L, SourceCluster.Offset.FAILED);
    }

    @Test
    void timeoutOfTheFileCounts() throws IOException {
        start(false, 3);
        file.put("default.api.timeout.ms", "60000");
        kafka.offsetsTakeMs = 5_500;
        assertThat(round().groups()).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource({",,5000,5000", "60000,,60000,60000", "1000,,1000,5000", ",2000,2000,2000", "9000,8000,8000,8000"})
    void missingTimeoutFollowsTheOther(String request, String call, int requestMs, int callMs) throws IOException {
        start(true, 0);
        file.compute("request.timeout.ms", (key, none) -> request);
        file.compute("default.api.timeout.ms", (key, none) -> call);
        assertThat(AdminSource.withTimeouts(file))
                .containsEntry("request.timeout.ms", requestMs)
                .containsEntry("default.api.timeout.ms", callMs);
    }

    @Test
    void topicThatFailsBlocksNoOther() throws IOException {
        start(true, 0);
        kafka.topics.addAll(List.of("good", "bad"));
        kafka.errors.put("bad", Errors.UNKNOWN_SERVER_ERROR);
        source.clusterId();
        assertThat(source.topics(any -> true)).containsOnlyKeys("good");
        assertThat(source.leftOut()).containsOnlyKeys("bad");
        assertThat(source.settings(List.of("good", "bad"))).containsOnlyKeys("good");
        assertThat(source.leftOut().get("bad")).contains("unexpected error").doesNotContain("DescribeConfigs");
    }
}
