package io.tidemark.broker.sim;

import com.google.common.collect.Maps;
import io.tidemark.broker.api.admin.BackupHandler;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.common.client.Brokers;
import io.tidemark.model.Cut;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.tool.backup.create.BackupSource;
import io.tidemark.tool.backup.restore.Destination;
import io.tidemark.tool.backup.upkeep.BackupHost;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Gives one process of the backup tool its machine and its cluster. Fetches and copied batches reach the brokers' real
 * handlers. The calls of the admin client go straight to the code that would answer them.
 */
final class ToolPorts implements BackupHost, Brokers, BackupSource, Destination.Orders {
    static final int NODE = 297;
    private static final long LOOK_MICROS = 200_000;
    private static final long CUT_MICROS = 30_000_000;
    private static final long ORDER_MICROS = 2_000_000;

    /** The checks judge this process's backup by these facts. */
    final BackupChecks.Run run;

    private final Simulation sim;
    private final ToolProcess process;
    private final Chance chance;
    private final QuorumClient quorum;
    private final Map<Integer, ClientConnection> connections = new HashMap<>();

    /** Completes the futures of responses, at the next poll. */
    private final ArrayDeque<Runnable> arrived = new ArrayDeque<>();

    ToolPorts(Simulation sim, ToolProcess process, Chance chance) {
        this.sim = sim;
        this.process = process;
        this.chance = chance;
        this.quorum = new QuorumClient(sim, NODE, () -> true);
        this.run = new BackupChecks.Run(sim.queue().now());
    }

    // ---- the machine ----

    void killAt(long micros) {
        sim.queue().at(micros, process::kill);
    }

    @Override
    public long nowMs() {
        return sim.queue().mono().ms();
    }

    @Override
    public void sleep(long ms) {
        process.sleep(ms * 1000);
    }

    @Override
    public long random() {
        return chance.bits();
    }

    @Override
    public String process() {
        return String.valueOf(sim.backups().processes.indexOf(process));
    }

    @Override
    public boolean hasEnded(String name) {
        return !sim.backups().processes.get(Integer.parseInt(name)).running();
    }

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    // ---- batches ----

    @Override
    public CompletableFuture<AbstractResponse> send(int broker, AbstractRequest.Builder<?> request) {
        process.requireAlive();
        CompletableFuture<AbstractResponse> answer = new CompletableFuture<>();
        connections
                .compute(broker, (id, old) -> old != null && old.usable() ? old : new ClientConnection(sim, NODE, id))
                .send(request.build(), () -> {}, response -> {
                    if (response instanceof FetchResponse fetch) {
                        count(fetch);
                    }
                    arrived.add(
                            response == null
                                    ? () -> answer.completeExceptionally(new IOException("the connection has ended"))
                                    : () -> answer.complete(response));
                    sim.queue().after(0, process::wake);
                });
        return answer;
    }

    private void count(FetchResponse fetch) {
        fetch.data()
                .responses()
                .forEach(topic -> topic.partitions().forEach(row -> {
                    if (FetchResponse.isDivergingEpoch(row)) {
                        sim.backups().saw("copy diverges");
                    } else if (row.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
                        sim.backups().saw("copy out of range");
                    }
                }));
    }

    @Override
    public void poll(long longestMs) {
        if (longestMs > 0) {
            process.await(() -> !arrived.isEmpty(), longestMs * 1000);
        }
        while (!arrived.isEmpty()) {
            arrived.remove().run();
        }
    }

    // ---- backups ----

    @Override
    public String clusterId() {
        return "sim";
    }

    @Override
    public ClusterImage image(long leastIndex) {
        ClusterImage image = chance.of(sim.controllers().images());
        return image.index() >= leastIndex ? image : sim.controllers().newest();
    }

    @Override
    public Map<String, String> topicDefaults(List<String> topics) {
        return Map.of();
    }

    @Override
    public Map<PartitionId, Long> logSizes(ClusterImage image) {
        for (Process broker : brokers()) {
            for (PartitionHost host : broker.hosts()) {
                if (!host.failed() && host.replica() != null && host.replica().leads()) {
                    run.sizes.put(
                            host.id(),
                            new BackupChecks.Size(
                                    host.state().leaderEpoch(),
                                    host.sizeInBytes(),
                                    image.tier().pointer(host.id()).sizeBytes(),
                                    host.log().cleaned().completeFrom()));
                }
            }
        }
        return Maps.transformValues(run.sizes, BackupChecks.Size::bytes);
    }

    @Override
    public Cut cut() throws IOException {
        if (run.cut != null) {
            sim.backups().saw("cut again");
        }
        if (sim.faultsGoOn() && chance.oneIn(8)) {
            sim.backups().plots.deposeUnnoticed();
            process.sleep(chance.between(200_000, 1_200_000));
        }
        Process broker = anyBroker();
        sim.checks().histories().forEach((id, history) -> run.exposedBeforeCut.put(id, history.end()));
        boolean outdated = hasOutdatedLeader();
        run.cut = await(broker.cuts().driver.take(), broker, CUT_MICROS).orElseThrow(() -> new IOException("no cut"));
        if (outdated && hasOutdatedLeader() && run.cut.problems().isEmpty()) {
            sim.backups().seen.add("a deposed leader lacks exposed records during a cut");
        }
        sim.backups()
                .saw(
                        run.cut.attempts() == 1 ? "cut at once" : "cut after attempts",
                        run.cut.ends().toString(),
                        run.cut.problems());
        if (sim.faultsGoOn() && chance.oneIn(5)) {
            // Compaction, retention and elections overtake the cut.
            process.sleep(chance.between(300_000, 2_500_000));
        }
        return run.cut;
    }

    /** True if a broker acts as a leader, although a successor has exposed records beyond its high watermark. */
    private boolean hasOutdatedLeader() {
        return brokers().stream()
                .flatMap(broker -> broker.hosts().stream())
                .filter(host -> !host.failed()
                        && host.replica() != null
                        && host.replica().leads())
                .anyMatch(host ->
                        host.highWatermark() < run.exposedBeforeCut.getOrDefault(host.id(), 0L) && isDeposed(host));
    }

    private boolean isDeposed(PartitionHost leader) {
        PartitionState state = sim.controllers().newest().partition(leader.id());
        return state != null && state.leader() != leader.state().leader();
    }

    // ---- restores ----

    @Override
    public void give(BackupOrder order) {
        if (order instanceof BackupOrder.Name && sim.faultsGoOn() && chance.oneIn(3)) {
            // Leaders change after they have confirmed their logs.
            process.sleep(chance.between(100_000, 2_000_000));
        }
        Process broker = anyBroker();
        QuorumCommand command =
                new BackupHandler(broker::image, () -> BackupOrder.REST_MS, true).command(order, "tool");
        QuorumReply.Answer answer = await(
                        quorum.submit(command).exceptionally(unknown -> null).toCompletableFuture(),
                        broker,
                        ORDER_MICROS)
                .orElseThrow(Errors.REQUEST_TIMED_OUT::exception);
        if (answer.reply() instanceof QuorumReply.Refused refused) {
            sim.backups().saw(order.verb() + " " + refused.error());
            throw Errors.forCode(refused.error().clientCode()).exception(refused.message());
        }
    }

    @Override
    public List<BackupOrder.Target> targets() {
        process.sleep(chance.delay(1_000, 50_000));
        return BackupHandler.targets(anyBroker().image());
    }

    private List<Process> brokers() {
        return sim.processes().stream()
                .filter(broker -> broker != null && broker.answers() && broker.unfenced())
                .toList();
    }

    private Process anyBroker() {
        process.requireAlive();
        while (brokers().isEmpty()) {
            process.sleep(LOOK_MICROS);
        }
        return chance.of(brokers());
    }

    /** Returns nothing if the broker ends or the time passes before the answer. */
    private <T> Optional<T> await(CompletableFuture<T> answer, Process broker, long micros) {
        long deadline = sim.queue().now() + micros;
        answer.whenComplete((value, failure) -> sim.queue().after(0, process::wake));
        while (!answer.isDone() && broker.alive() && sim.queue().now() < deadline) {
            process.await(answer::isDone, LOOK_MICROS);
        }
        return Optional.ofNullable(answer.getNow(null));
    }
}
