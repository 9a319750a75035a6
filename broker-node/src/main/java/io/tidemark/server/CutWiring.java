package io.tidemark.server;

import io.tidemark.broker.api.admin.CutHandler;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.coordinator.cut.CutDriver;
import io.tidemark.broker.coordinator.cut.GroupNotes;
import io.tidemark.broker.coordinator.cut.LocalCuts;
import io.tidemark.broker.core.cut.CutQuestion;
import io.tidemark.broker.core.cut.Notes;
import io.tidemark.broker.net.Caller;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.Threads;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.protocol.ApiKeys;

/** The {@link Part} that takes cuts for the backup tool, and takes part in those of other brokers. */
final class CutWiring implements Part {
    private static final Question<CutQuestion, Notes> QUESTION =
            new Question<>(QuestionId.CUT, CutQuestion.class, Notes.class);

    /** Cuts have their own threads. In a shared pool, a step could wait behind a slow disk while commits are held. */
    private final ExecutorService workers;

    private final LocalCuts local;
    private final CutHandler handler;

    CutWiring(
            BrokerContext broker,
            QuorumPort quorum,
            LoopWiring loops,
            CoordinatorWiring coordinators,
            NetworkWiring network) {
        Partitions partitions = loops.partitions();
        this.workers = Executors.newCachedThreadPool(Threads.daemon("broker-" + broker.id() + "-cut"));
        GroupNotes groups = new GroupNotes(
                coordinators.groups(), broker.image(), Caller.BROKER.asking(ApiKeys.OFFSET_FETCH), workers);
        this.local = new LocalCuts(broker.id(), broker.image(), partitions, coordinators.transactions(), groups);
        Relay relay = network.relay("cut", partitions);
        CutDriver.Ports ports = new CutDriver.Ports(
                (to, question) -> relay.ask(to, QUESTION, question)
                        .within(CutDriver.BROKER_PATIENCE_MS, workers)
                        .thenApply(Optional::orElseThrow),
                quorum,
                loops.publisher(),
                workers,
                broker.clock()::wallMs,
                () -> ThreadLocalRandom.current().nextLong());
        this.handler = new CutHandler(new CutDriver(partitions.loop(0), broker.image(), ports));
    }

    @Override
    public void register(Registry registry) {
        registry.questions().answer(QUESTION, local::answer);
        registry.resources().register(OwnResource.CUT, handler);
    }

    @Override
    public void close() {
        workers.shutdown();
    }
}
