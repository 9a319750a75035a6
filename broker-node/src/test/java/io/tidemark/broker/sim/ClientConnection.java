package io.tidemark.broker.sim;

import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Simulates the connection of a client to a broker. It begins with a handshake, in which the broker numbers it (T0.10).
 * Requests and responses keep their order, or the connection ends. A request may still be processed after that.
 */
final class ClientConnection {
    private static final long TIMEOUT_MICROS = 1_200_000;

    private static final class Pending {
        private final AbstractRequest request;
        private final Runnable arrives;
        private final Consumer<AbstractResponse> then;
        private AbstractResponse response;

        private Pending(AbstractRequest request, Runnable arrives, Consumer<AbstractResponse> then) {
            this.request = request;
            this.arrives = arrives;
            this.then = then;
        }
    }

    private final Simulation sim;
    private final int node;
    private final int broker;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private Process peer;
    private int loop;
    private long number;
    private boolean open;
    private boolean ended;
    private long lastArrival;

    ClientConnection(Simulation sim, int node, int broker) {
        this.sim = sim;
        this.node = node;
        this.broker = broker;
        sim.queue().after(sim.network().delay(node, broker), this::accept);
    }

    private void accept() {
        peer = sim.machine(broker).process();
        if (peer == null || !peer.answers()) {
            back(this::close);
            return;
        }
        peer.atExit(this::peerExited);
        peer.run(
                () -> {
                    number = peer.accept();
                    loop = peer.anyLoop();
                    back(() -> {
                        open = true;
                        pending.forEach(this::transmit);
                    });
                },
                null);
    }

    /** The kernel closes the sockets of a process that exits. An idle connection finds that out at its next request. */
    private void peerExited() {
        if (!pending.isEmpty()) {
            back(this::close);
        }
    }

    private void back(Runnable task) {
        sim.queue().after(sim.network().delay(broker, node), task);
    }

    boolean usable() {
        return !ended;
    }

    /**
     * @param arrives runs just before the broker handles the request
     * @param then receives the response, or null if the connection has ended
     */
    void send(AbstractRequest request, Runnable arrives, Consumer<AbstractResponse> then) {
        Pending waiting = new Pending(request, arrives, then);
        pending.add(waiting);
        if (open) {
            transmit(waiting);
        }
        sim.queue().after(TIMEOUT_MICROS, () -> {
            if (pending.contains(waiting)) {
                close();
            }
        });
    }

    private void transmit(Pending waiting) {
        Network.Fate fate = sim.network().fate(node, broker, waiting.request.apiKey());
        boolean answered = fate == Network.Fate.DELIVERED || fate == Network.Fate.TWICE;
        if (!answered) {
            sim.trace().note("client trouble", node, broker, waiting.request.apiKey().name, fate.name());
            sim.queue().after(sim.chance().delay(5_000, 100_000), this::close);
        }
        if (fate == Network.Fate.LOST) {
            lastArrival = Long.MAX_VALUE;
        } else if (lastArrival < Long.MAX_VALUE) {
            long delay = fate == Network.Fate.LATE
                    ? sim.network().lateness()
                    : sim.network().delay(node, broker);
            lastArrival = Math.max(lastArrival, sim.queue().now() + delay);
            sim.queue().at(lastArrival, () -> arrive(waiting, answered));
        }
    }

    private void arrive(Pending waiting, boolean answered) {
        if (!peer.answers()) {
            back(this::close);
            return;
        }
        waiting.arrives.run();
        peer.serve(loop, number, waiting.request, response -> {
            AbstractResponse inMemory = SimLink.inMemory(response);
            if (answered) {
                back(() -> answered(waiting, inMemory));
            }
        });
    }

    private void answered(Pending waiting, AbstractResponse response) {
        waiting.response = response;
        while (!pending.isEmpty() && pending.peek().response != null) {
            Pending first = pending.poll();
            first.then.accept(first.response);
        }
    }

    void close() {
        if (open && !ended && peer.shares() != null) {
            // The broker notices the end after the last request, and late if the connection loses everything.
            long now = sim.queue().now();
            long last = lastArrival == Long.MAX_VALUE ? now + Network.LATEST_MICROS : Math.max(now, lastArrival);
            sim.queue()
                    .at(
                            last + sim.network().delay(node, broker),
                            () -> peer.shares().disconnected(loop, number));
        }
        ended = true;
        while (!pending.isEmpty()) {
            pending.poll().then.accept(null);
        }
    }
}
