package io.tidemark.broker.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The topic of a coordinator is created as soon as the cluster has a broker for each replica. */
@Tag("core")
class InternalTopicTest {
    @ParameterizedTest(name = "{0} brokers, {1} of them fenced: {2} commands")
    @CsvSource({"0, 0, 0", "2, 0, 0", "2, 1, 0", "3, 0, 1", "3, 1, 1", "4, 2, 1"})
    void fencedBrokerCountsAsInKafka(int brokers, int fenced, int commands) {
        FakeQuorum quorum = new FakeQuorum();
        for (int id = 1; id <= brokers; id++) {
            quorum.register(id, "");
            if (id <= fenced) {
                quorum.apply(new MetadataRecord.BrokerFenced(
                        id, quorum.get().broker(id).epoch()));
            }
        }
        quorum.silence();
        QuorumCommand.NewTopic topic = new QuorumCommand.NewTopic("__consumer_offsets", 50, 3, List.of(), Map.of());

        new InternalTopic(quorum, brokers, usual -> topic, "groups").create(quorum.get());

        assertThat(quorum.commands).hasSize(commands);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "3, 3", "5, 3"})
    void topicWithoutANumberDoesNotWaitForBrokers(int brokers, int replicas) {
        FakeQuorum quorum = new FakeQuorum();
        for (int id = 1; id <= brokers; id++) {
            quorum.register(id, "");
        }
        quorum.silence();
        new InternalTopic(
                        quorum,
                        1,
                        usual -> new QuorumCommand.NewTopic("__consumer_offsets", 50, usual, List.of(), Map.of()),
                        "groups")
                .create(quorum.get());
        assertThat(((QuorumCommand.CreateTopics) quorum.commands.get(0))
                        .topics()
                        .get(0)
                        .replicationFactor())
                .isEqualTo(replicas);
    }
}
