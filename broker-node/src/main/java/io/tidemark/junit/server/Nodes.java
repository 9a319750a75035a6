package io.tidemark.junit.server;

import io.tidemark.config.HostPort;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.server.EmbeddedBroker;
import io.tidemark.server.EmbeddedController;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;

/**
 * Starts, stops and pauses the controller and brokers of one test cluster, all embedded in this JVM.
 * {@link TestCluster} calls it. A change returns when all serving brokers know its effect, so tests need not wait.
 */
final class Nodes {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** The interval at which an awaited condition is polled. */
    private static final long LOOK_MS = 2;

    private final Layout layout;
    private final RequestFaults faults;
    private final ExecutorService threads;
    private final Map<Integer, EmbeddedBroker> running = new ConcurrentSkipListMap<>();
    private volatile EmbeddedController controller;
    /** The first reason for which a real node would have ended its process. */
    private final AtomicReference<String> failure = new AtomicReference<>();

    Nodes(Layout layout, RequestFaults faults, ExecutorService threads) {
        this.layout = layout;
        this.faults = faults;
        this.threads = threads;
    }

    /** Starts all nodes that do not run, together, and continues the paused ones. */
    void startAll() throws InterruptedException, ExecutionException {
        running.values().forEach(EmbeddedBroker::resume);
        List<Callable<Object>> starts = new ArrayList<>();
        if (controller == null) {
            starts.add(() -> {
                try {
                    return controller = new EmbeddedController(
                            layout.controller(), why -> failure.compareAndSet(null, "the controller failed: " + why));
                } catch (IOException | RuntimeException e) {
                    failure.compareAndSet(null, "the controller cannot start: " + e.getMessage());
                    throw e;
                }
            });
        }
        layout.brokers().stream().filter(id -> !running.containsKey(id)).forEach(id -> starts.add(() -> launch(id)));
        for (Future<Object> start : threads.invokeAll(starts)) {
            start.get();
        }
        await("all brokers in service", image -> layout.brokers().stream().allMatch(id -> isBack(image, id)));
    }

    private EmbeddedBroker launch(int id) throws IOException, InterruptedException {
        EmbeddedBroker broker = new EmbeddedBroker(
                layout.broker(id),
                apis -> faults.around(id, apis),
                why -> failure.compareAndSet(null, "broker " + id + " failed: " + why));
        running.put(id, broker);
        // A broker that asks too early waits before it asks again.
        until("an active controller", () -> controller != null && image().level() > 0);
        broker.start();
        return broker;
    }

    void start(int id) throws IOException, InterruptedException {
        if (running.containsKey(known(id))) {
            throw new IllegalArgumentException("broker " + id + " is running");
        }
        launch(id);
        awaitBack(id);
    }

    void end(int id, Consumer<EmbeddedBroker> how) throws InterruptedException {
        createInternalTopics();
        how.accept(broker(id));
        running.remove(id);
        awaitGone(id);
    }

    void pause(int id) throws InterruptedException {
        createInternalTopics();
        if (!broker(id).paused()) {
            broker(id).pause();
        }
        awaitGone(id);
    }

    void resume(int id) throws InterruptedException {
        broker(id).resume();
        awaitBack(id);
    }

    /** Brokers create these topics at their first use, but only while enough brokers for all replicas are live. */
    void createInternalTopics() throws InterruptedException {
        createBy(CoordinatorType.GROUP, Topic.GROUP_METADATA_TOPIC_NAME, "offsets.topic.replication.factor");
        createBy(
                CoordinatorType.TRANSACTION,
                Topic.TRANSACTION_STATE_TOPIC_NAME,
                "transaction.state.log.replication.factor");
    }

    private void createBy(CoordinatorType type, String topic, String replicas) throws InterruptedException {
        if (image().topic(topic) != null || !layout.hasBrokersFor(replicas)) {
            return;
        }
        FindCoordinatorRequest request = new FindCoordinatorRequest.Builder(
                        new FindCoordinatorRequestData().setKeyType(type.id()).setKey("junit"))
                .build();
        byte[] bytes = Utils.toArray(
                request.serializeWithHeader(new RequestHeader(request.apiKey(), request.version(), "junit", 0)));
        HostPort address = HostPort.parse(layout.address(Layout.NODES, anyServing()));
        try (Socket socket = new Socket(address.host(), address.port())) {
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + bytes.length)
                            .putInt(bytes.length)
                            .put(bytes)
                            .array());
            await("the topic " + topic, image -> image.topic(topic) != null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitGone(int id) throws InterruptedException {
        await(
                "the fence of broker " + id,
                image -> !image.broker(id).active()
                        && image.partitionsOf(id).stream()
                                .noneMatch(one -> image.partition(one).leader() == id));
    }

    private void awaitBack(int id) throws InterruptedException {
        await("broker " + id + " in its ISRs", image -> isBack(image, id));
    }

    /** A partition without a leader waits for another broker. */
    private static boolean isBack(ClusterImage image, int id) {
        return image.broker(id).active()
                && image.partitionsOf(id).stream()
                        .map(image::partition)
                        .allMatch(state -> !state.hasLeader() || state.isr().contains(id));
    }

    void await(String what, Predicate<ClusterImage> effect) throws InterruptedException {
        until(what, () -> effect.test(image()));
        long index = image().index();
        until(
                what + " on all brokers",
                () -> running.values().stream()
                        .allMatch(broker -> broker.paused() || broker.image().index() >= index));
    }

    private void until(String what, BooleanSupplier condition) throws InterruptedException {
        long began = System.nanoTime();
        while (failure.get() != null || !condition.getAsBoolean()) {
            if (failure.get() != null || System.nanoTime() - began > PATIENCE.toNanos()) {
                throw new IllegalArgumentException(
                        Objects.requireNonNullElse(failure.get(), "the cluster does not show " + what));
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MS);
        }
    }

    ClusterImage image() {
        return controller.image();
    }

    String history(Collection<String> topics) {
        return controller.history(topics);
    }

    /** Returns the id of a broker that runs and is not paused. */
    int anyServing() {
        return running.keySet().stream()
                .filter(id -> !broker(id).paused())
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no broker is in service"));
    }

    EmbeddedBroker broker(int id) {
        if (!running.containsKey(known(id))) {
            throw new IllegalArgumentException("broker " + id + " is not running");
        }
        return running.get(id);
    }

    private int known(int id) {
        if (!layout.brokers().contains(id)) {
            throw new IllegalArgumentException("there is no broker " + id + ", only " + layout.brokers());
        }
        return id;
    }

    void close() throws IOException {
        running.values().forEach(EmbeddedBroker::kill);
        running.clear();
        if (controller != null) {
            controller.close();
        }
    }
}
