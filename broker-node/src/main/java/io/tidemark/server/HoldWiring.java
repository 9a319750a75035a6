package io.tidemark.server;

import io.tidemark.broker.coordinator.group.CommittedOffsets;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.health.hold.HoldAnswers;
import io.tidemark.broker.health.hold.HoldQuery;
import io.tidemark.broker.health.hold.HoldSurvey;
import io.tidemark.broker.net.Caller;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.node.FindingKind;
import io.tidemark.node.Threads;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;

/** Surveys the brokers at each check of retention, so that new and unread records stay where nobody has set it. */
final class HoldWiring implements Part {
    private final ExecutorService asking;
    private final ExecutorService answering;
    private final HoldSurvey survey;
    private final HoldAnswers answers;

    HoldWiring(BrokerContext broker, Partitions partitions, Groups groups, NetworkWiring network, Upkeep upkeep) {
        this.asking = thread("broker-" + broker.id() + "-holds");
        this.answering = thread("broker-" + broker.id() + "-hold-answers");
        this.survey = new HoldSurvey(broker.image(), partitions, network.relay("holds", partitions), asking);
        this.answers = new HoldAnswers(
                broker.id(),
                broker.image(),
                broker.clock()::trusted,
                partitions,
                groups,
                new CommittedOffsets(groups, Caller.BROKER.asking(ApiKeys.OFFSET_FETCH)),
                answering);
        upkeep.atRetention(survey::begin);
    }

    /** The thread ends between two checks. */
    private static ExecutorService thread(String name) {
        return new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                Threads.daemon(name),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    @Override
    public void register(Registry registry) {
        registry.questions().answer(HoldQuery.QUESTION, answers::answer);
        registry.health().findings().warnings(FindingKind.RETENTION_WAITS, survey::warnings);
    }

    @Override
    public void close() {
        asking.shutdown();
        answering.shutdown();
    }
}
