package io.tidemark.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.BrokerCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.awaitility.Awaitility;

/** A member of a streams group that only sends heartbeats. */
public final class StreamsMember {
    private final StreamsGroupHeartbeatRequestData request;
    private final Function<AbstractRequest, AbstractResponse> coordinator;

    public StreamsMember(String group, Topology topology, Function<AbstractRequest, AbstractResponse> coordinator) {
        this.request = joining(group, topology);
        this.coordinator = coordinator;
    }

    /** Has one subtopology, whose changelogs are compacted. */
    public static Topology topology(String source, String... changelogs) {
        Subtopology part = new Subtopology().setSubtopologyId("0").setSourceTopics(List.of(source));
        for (String name : changelogs) {
            part.stateChangelogTopics()
                    .add(new TopicInfo()
                            .setName(name)
                            .setTopicConfigs(List.of(
                                    new KeyValue().setKey("cleanup.policy").setValue("compact"))));
        }
        return new Topology().setSubtopologies(new ArrayList<>(List.of(part)));
    }

    public static StreamsGroupHeartbeatRequestData joining(String group, Topology topology) {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member")
                .setProcessId("process")
                .setRebalanceTimeoutMs(60_000)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(topology);
    }

    /** Sends heartbeats until an answer meets the condition. */
    StreamsGroupHeartbeatResponseData await(Predicate<StreamsGroupHeartbeatResponseData> condition) {
        return Awaitility.await().atMost(BrokerCluster.PATIENCE).until(this::beat, condition);
    }

    public List<Integer> awaitTasks() {
        return await(answer ->
                        answer.activeTasks() != null && !answer.activeTasks().isEmpty())
                .activeTasks()
                .get(0)
                .partitions();
    }

    public void join() {
        await(answer -> answer.memberEpoch() > 0);
    }

    public void leave() {
        request.setMemberEpoch(-1);
        assertThat(beat().errorCode()).isZero();
    }

    StreamsGroupHeartbeatResponseData beat() {
        StreamsGroupHeartbeatResponseData answer = ((StreamsGroupHeartbeatResponse)
                        coordinator.apply(new StreamsGroupHeartbeatRequest.Builder(request).build()))
                .data();
        if (answer.memberEpoch() > 0) {
            request.setMemberEpoch(answer.memberEpoch()).setTopology(null);
        }
        return answer;
    }
}
