package io.tidemark.broker.health.charts;

import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.broker.net.relay.Reply;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;

/**
 * Sends this broker's frames to its keepers, which show them while it is down, and receives the frames of others. The
 * keepers are the two registered brokers with the next ids, so the cost for a broker does not grow with the cluster. A
 * keeper that is new or has restarted gets all frames, in portions and the newest first.
 */
public final class ChartCopies {
    /** Carries encoded frames. The answer is empty. */
    public static final Question<byte[], byte[]> QUESTION =
            new Question<>(QuestionId.CHART_COPIES, byte[].class, byte[].class);

    static final int KEEPERS = 2;

    /** A request ends with the frame that exceeds this size. */
    private static final int PORTION_BYTES = 256 << 10;

    private final int brokerId;
    private final Charts charts;
    private final Relay relay;
    /** By broker id. Only the thread that sends uses it. */
    private Map<Integer, Keeper> keepers = Map.of();

    public ChartCopies(int brokerId, Charts charts, Relay relay) {
        this.brokerId = brokerId;
        this.charts = charts;
        this.relay = relay;
    }

    /** Answers {@link #QUESTION}, on any thread. */
    public CompletableFuture<byte[]> receive(byte[] frames) {
        try {
            ChartFrame.readAll(new ByteArrayInputStream(frames), charts::keep);
            return CompletableFuture.completedFuture(new byte[0]);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Sends each running keeper a portion of the frames that it lacks. Waits for no answer. */
    public void send(ClusterImage image) {
        Map<Integer, Keeper> running = new HashMap<>();
        image.brokers().values().stream()
                .filter(other -> other.id() != brokerId)
                .sorted(Comparator.comparing((BrokerState other) -> other.id() < brokerId)
                        .thenComparingInt(BrokerState::id))
                .limit(KEEPERS)
                .filter(other -> !other.fenced())
                .forEach(other -> {
                    Keeper known = keepers.get(other.id());
                    running.put(
                            other.id(),
                            known != null && known.broker.epoch() == other.epoch() ? known : new Keeper(other));
                });
        keepers = running;
        running.values().forEach(Keeper::sendPortion);
    }

    /** The progress of one keeper since its start. */
    private final class Keeper {
        private final BrokerState broker;
        /** Weak, so that it forgets the frames that the charts have dropped. */
        private final Set<ChartFrame> delivered = Collections.newSetFromMap(new WeakHashMap<>());
        /** The frames of the last request. */
        private final List<ChartFrame> portion = new ArrayList<>();
        /** Null before the first request. */
        private Reply<byte[]> reply;

        Keeper(BrokerState broker) {
            this.broker = broker;
        }

        void sendPortion() {
            if (reply != null && !reply.done()) {
                return;
            }
            boolean failed = reply != null && reply.failed();
            if (!failed) {
                delivered.addAll(portion);
            }
            portion.clear();
            List<ChartFrame> missing = new ArrayList<>(charts.ownFrames());
            missing.removeIf(delivered::contains);
            missing.sort(Comparator.comparingLong(ChartFrame::startMs).reversed());
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            for (ChartFrame frame : missing) {
                portion.add(frame);
                bytes.writeBytes(frame.encode());
                // After a failure, one frame is enough to learn whether the broker answers again.
                if (failed || bytes.size() > PORTION_BYTES) {
                    break;
                }
            }
            reply = relay.ask(broker.id(), QUESTION, bytes.toByteArray());
        }
    }
}
