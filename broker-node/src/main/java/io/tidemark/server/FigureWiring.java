package io.tidemark.server;

import com.google.common.base.Suppliers;
import io.tidemark.broker.coordinator.group.CommittedOffsets;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.health.BrokerReport;
import io.tidemark.broker.health.charts.Kind;
import io.tidemark.broker.health.charts.ProcessMeter;
import io.tidemark.broker.health.charts.Sample;
import io.tidemark.broker.health.charts.TrafficMeter;
import io.tidemark.broker.health.lag.GroupLag;
import io.tidemark.broker.health.lag.LagMetrics;
import io.tidemark.broker.health.lag.LagSampler;
import io.tidemark.broker.health.lag.LeaderAnswer;
import io.tidemark.broker.health.lag.PaceHandler;
import io.tidemark.broker.health.lag.TransactionNames;
import io.tidemark.broker.health.lag.UnreadQuery;
import io.tidemark.broker.net.Caller;
import io.tidemark.broker.net.relay.Reception;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.NodeFacts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;

/** Measures lag, traffic and the load of the process, for {@code /metrics} and for the consoles of all brokers. */
final class FigureWiring implements Part {
    private final Partitions partitions;
    private final Groups groups;
    private final PaceHandler paces;
    private final TransactionNames transactions;
    private final LagSampler lag;
    private final ProcessMeter process;
    private final TrafficMeter traffic;

    FigureWiring(BrokerContext broker, Partitions partitions, CoordinatorWiring coordinators, NetworkWiring network) {
        this.partitions = partitions;
        this.groups = coordinators.groups();
        Relay relay = network.relay("lag", partitions);
        this.transactions = new TransactionNames(coordinators.watch(), relay);
        Relay ofCommands = network.relay("pace", partitions);
        this.paces =
                new PaceHandler(broker.image(), ofCommands, network.server().workers());
        this.lag = new LagSampler(
                broker.id(),
                broker.image(),
                new CommittedOffsets(groups, Caller.BROKER.asking(ApiKeys.OFFSET_FETCH)),
                relay,
                transactions);
        this.traffic = new TrafficMeter(partitions);
        this.process = new ProcessMeter(network.server());
    }

    @Override
    public void register(Registry registry) {
        Supplier<BrokerReport> report = Suppliers.memoizeWithExpiration(
                () -> BrokerReport.read(
                        NodeFacts.parse(registry.health().text(NodeFacts.PATH)),
                        registry.health().findings(),
                        partitions,
                        traffic),
                Duration.ofMillis(BrokerReport.FRESH_MS));
        registry.resources().register(OwnResource.PACE, paces);
        Reception questions = registry.questions();
        questions.answer(
                TransactionNames.QUESTION, wanted -> CompletableFuture.completedFuture(transactions.answer(wanted)));
        questions.answer(UnreadQuery.QUESTION, query -> LeaderAnswer.to(query, partitions));
        questions.answer(LagSampler.QUESTION, lag::answer);
        questions.answer(BrokerReport.QUESTION, nothing -> CompletableFuture.completedFuture(report.get()));
        registry.health().add(new LagMetrics(lag::groups));
        registry.jobs().every(LagSampler.INTERVAL_MS, "measure the lag of groups", () -> {
            if (!groups.neverUsed()) {
                lag.measure();
            }
        });
    }

    /** Adds the present figures for the charts. Called by one thread at a time, which is no loop. */
    void measure(Sample sample) {
        traffic.measure(sample);
        process.measure(sample);
        for (GroupLag group : lag.groups()) {
            GroupLag.Sum sum = group.sum(any -> true);
            if (sum.unknown() == 0) {
                sample.add(Kind.GROUP, group.id(), sum.records(), sum.ageMs() / 1e3);
            }
        }
    }

    @Override
    public void close() {
        lag.close();
    }
}
