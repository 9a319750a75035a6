package io.tidemark.broker.sim;

import io.tidemark.broker.core.mirror.driver.Driver;
import io.tidemark.broker.core.mirror.driver.SourceCluster;
import io.tidemark.broker.net.peer.PeerCallback;
import io.tidemark.broker.net.peer.PeerResponse;
import io.tidemark.common.client.Brokers;
import io.tidemark.common.client.NotYet;
import io.tidemark.common.client.TopicLayout;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.tool.mirror.MirrorCluster;
import io.tidemark.tool.mirror.SourceFence;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Gives one process of the mirror tool one of the two clusters. Any broker may answer, also one whose metadata lags. An
 * order may take effect without an answer, or long after the tool has given it up.
 */
final class SimMirrorCluster implements MirrorCluster, Brokers {
    private static final long PATIENCE_MICROS = 1_500_000;

    private final MirrorWork work;
    private final Side side;
    private final ToolProcess process;
    private final Chance chance;
    /** True if the order that completes a switch is held up until the tool gives another one. */
    private final boolean holdsCompletion;

    private QuorumCommand held;
    private int responses;

    SimMirrorCluster(MirrorWork work, Side side, ToolProcess process, Chance chance) {
        this.work = work;
        this.side = side;
        this.process = process;
        this.chance = chance;
        this.holdsCompletion = work.operator().wantsLateCompletion() || (work.first.faultsGoOn() && chance.oneIn(8));
    }

    private TidemarkSide tidemark() {
        return (TidemarkSide) side;
    }

    private int anyBroker() {
        process.sleep(chance.delay(2_000, 50_000));
        List<Integer> up = IntStream.rangeClosed(1, side.brokers())
                .filter(id -> side.connect(id) != null)
                .boxed()
                .toList();
        NotYet.expect(!up.isEmpty(), "no broker answers");
        return chance.of(up);
    }

    @Override
    public Brokers brokers() {
        return this;
    }

    @Override
    public CompletableFuture<AbstractResponse> send(int broker, AbstractRequest.Builder<?> request) {
        CompletableFuture<AbstractResponse> answer = new CompletableFuture<>();
        Executor waking = task -> {
            task.run();
            responses++;
            process.wake();
        };
        new FarLink(work, ToolPorts.NODE, side, broker, waking).send(request.build(), new PeerCallback() {
            @Override
            public void answered(PeerResponse response) {
                answer.complete(response.body());
            }

            @Override
            public void failed(Throwable cause) {
                answer.completeExceptionally(cause);
            }
        });
        return answer;
    }

    @Override
    public void poll(long longestMs) {
        int before = responses;
        process.await(() -> responses > before, longestMs * 1000);
    }

    @Override
    public String clusterId() {
        return side.clusterId();
    }

    @Override
    public Map<String, TopicLayout> topics() {
        return side.topics(anyBroker());
    }

    /** The model of Kafka lists none, like Kafka 2.8. */
    @Override
    public List<String> transactions(Set<String> topics) {
        return side instanceof TidemarkSide twin ? twin.transactions() : List.of();
    }

    private static Reader reader(MirroredRecords log) {
        return new Reader(
                MirrorWork.GROUP,
                false,
                new TopicPartition(log.topic, log.history.id().partition()));
    }

    @Override
    public Map<Reader, Long> groupOffsets() {
        anyBroker();
        Map<Reader, Long> offsets = new LinkedHashMap<>();
        for (MirroredRecords log : work.partitions(side)) {
            Optional.ofNullable(side.group().get(log.history.id()))
                    .ifPresent(found -> offsets.put(reader(log), found.offset()));
        }
        return offsets;
    }

    @Override
    public void commit(Map<Reader, Long> offsets) {
        anyBroker();
        for (MirroredRecords log : work.partitions(side)) {
            PartitionId id = log.history.id();
            if (offsets.containsKey(reader(log))) {
                side.group()
                        .put(id, new SourceCluster.Offset(log.topic, id.partition(), offsets.get(reader(log)), -1, ""));
            }
        }
    }

    @Override
    public SourceFence fence(SourceFence seal, String note) {
        return side instanceof KafkaModel kafka ? kafka : seal;
    }

    @Override
    public void give(MirrorOrder order) {
        anyBroker();
        QuorumClient quorum = tidemark().quorum;
        QuorumCommand command = new QuorumCommand.OrderMirror(order, "tool");
        work.first.trace().note("order", side.clusterId(), order.toString());
        if (holdsCompletion && order instanceof MirrorOrder.Complete) {
            held = command;
            process.sleep(PATIENCE_MICROS);
            throw Errors.REQUEST_TIMED_OUT.exception();
        } else if (held != null) {
            work.saw("late completion");
            quorum.submit(held).thenAccept(late -> {
                if (!(late.reply() instanceof QuorumReply.Refused)) {
                    work.operator().completedLate();
                }
            });
            held = null;
        } else if (work.first.faultsGoOn() && chance.oneIn(10)) {
            work.first.queue().after(chance.delay(0, 3_000_000), () -> {
                if (!outlivesItsMirror(order)) {
                    quorum.submit(command);
                }
            });
            throw Errors.NETWORK_EXCEPTION.exception();
        }
        QuorumReply.Answer answer =
                process.await(quorum.submit(command), PATIENCE_MICROS).orElseThrow(Errors.REQUEST_TIMED_OUT::exception);
        if (answer.reply() instanceof QuorumReply.Refused refused) {
            throw Errors.forCode(refused.error().clientCode()).exception(refused.message());
        }
    }

    /** Seconds hold a mirror's whole life here. No real request lasts that long, and it would start the mirror again (M2). */
    private boolean outlivesItsMirror(MirrorOrder order) {
        return order instanceof MirrorOrder.Start start
                && tidemark().image().mirrors().named(start.name()) == null
                && !work.partitions(side).isEmpty();
    }

    @Override
    public MirrorView view() {
        return MirrorView.of(tidemark().serving(anyBroker()).image(), topic -> true);
    }

    @Override
    public MirrorStatus status(String name, String sync) {
        int asked = anyBroker();
        ClusterImage image = tidemark().serving(asked).image();
        Mirror mirror = image.mirrors().named(name);
        Process driver = tidemark().serving(Driver.brokerIn(image));
        return mirror == null
                ? null
                : MirrorStatus.of(
                        image,
                        mirror,
                        sync == null ? tidemark().progress(asked, name) : null,
                        driver == null ? null : driver.mirrors().report(sync));
    }
}
