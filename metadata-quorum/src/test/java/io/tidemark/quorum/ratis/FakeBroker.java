package io.tidemark.quorum.ratis;

import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord.BrokerFenced;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery.Heartbeat;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.quorum.FreePorts;
import io.tidemark.tls.NodeIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/** Simulates a broker process as controllers see it: a registration, heartbeats, and a listener that may answer. */
final class FakeBroker implements AutoCloseable {
    static final long INTERVAL_MS = 100;

    final int id;
    private final QuorumHarness quorum;
    private final HarnessClient client;
    /** Makes one attempt for each heartbeat: a killed process does not retry. */
    private final HarnessClient beatClient;

    private final ScheduledExecutorService beats = Executors.newSingleThreadScheduledExecutor();
    private final List<Socket> accepted = new CopyOnWriteArrayList<>();
    private final String incarnation;
    private final String listenerName;
    private final AtomicInteger questions = new AtomicInteger();
    private final AtomicInteger ended = new AtomicInteger();
    private ServerSocket listener;
    private volatile long epoch = -1;
    private QuorumReply.Answer lastAnswer = new QuorumReply.Answer(-1, new QuorumReply.Done());
    private volatile boolean silent;
    private volatile boolean mute;
    private volatile long lastBeatMs;
    private volatile int answeredBeats;

    FakeBroker(QuorumHarness quorum, int id, String incarnation) throws IOException {
        this(
                quorum,
                id,
                incarnation,
                Optional.empty(),
                "PLAINTEXT",
                new ServerSocket(FreePorts.next(), 50, InetAddress.getLoopbackAddress()));
    }

    /** @param identity for the controllers' port; empty if that is plain */
    FakeBroker(
            QuorumHarness quorum,
            int id,
            String incarnation,
            Optional<NodeIdentity> identity,
            String listenerName,
            ServerSocket listener) {
        this.quorum = quorum;
        this.id = id;
        this.incarnation = incarnation;
        this.client = new HarnessClient(quorum, identity);
        this.beatClient = HarnessClient.ofOneAttempt(quorum, identity);
        this.listenerName = listenerName;
        this.listener = listener;
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Makes one attempt to register; sends heartbeats once it is accepted. */
    QuorumReply.Answer register(String... directories) throws IOException {
        return registerAt(port(), directories);
    }

    QuorumReply.Answer registerAt(int port, String... directories) throws IOException {
        QuorumReply.Answer answer = client.submit(new QuorumCommand.RegisterBroker(
                        quorum.clusterId(),
                        id,
                        incarnation,
                        List.of(directories),
                        List.of(new Endpoint(listenerName, "127.0.0.1", port)),
                        "",
                        -1,
                        "",
                        false,
                        MetadataLevel.OLDEST,
                        MetadataLevel.LATEST,
                        List.of())
                .after(lastAnswer));
        lastAnswer = answer.index() > lastAnswer.index() ? answer : lastAnswer;
        if (answer.reply() instanceof QuorumReply.Registered) {
            epoch = answer.brokerEpoch();
            beats.scheduleAtFixedRate(this::beat, 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
        }
        return answer;
    }

    long epoch() {
        return epoch;
    }

    private void beat() {
        if (!silent) {
            try {
                lastBeatMs = System.currentTimeMillis();
                beatClient.heartbeat(
                        new Heartbeat(id, epoch, quorum.leader().image().index(), false, false));
                answeredBeats++;
            } catch (IOException | RuntimeException e) {
                // The next heartbeat tries again.
            }
        }
    }

    /** Accepts connections and answers every request until the broker is paused. */
    FakeBroker answering() {
        ServerSocket socket = listener;
        Thread acceptor = new Thread(
                () -> {
                    try {
                        while (true) {
                            Socket connection = socket.accept();
                            accepted.add(connection);
                            if (socket.isClosed()) {
                                // Accepted while the broker was being killed, which may have missed this connection.
                                connection.close();
                            }
                            answer(connection);
                        }
                    } catch (IOException e) {
                        // The listener is closed.
                    }
                },
                "fake-broker-" + id);
        acceptor.setDaemon(true);
        acceptor.start();
        return this;
    }

    private void answer(Socket connection) {
        Thread thread = new Thread(
                () -> {
                    byte[] bytes = new byte[64];
                    try {
                        int count = connection.getInputStream().read(bytes);
                        while (count > 0) {
                            questions.incrementAndGet();
                            if (!mute) {
                                connection.getOutputStream().write(bytes, 0, count);
                            }
                            count = connection.getInputStream().read(bytes);
                        }
                    } catch (IOException e) {
                        // The connection is closed.
                    }
                    ended.incrementAndGet();
                },
                "fake-broker-" + id + "-answers");
        thread.setDaemon(true);
        thread.start();
    }

    /** The number of connections accepted so far. */
    int connections() {
        return accepted.size();
    }

    int openConnections() {
        return accepted.size() - ended.get();
    }

    /** The number of requests received so far. */
    int questions() {
        return questions.get();
    }

    /** True if the metadata log has a fence of this broker. */
    boolean wasFenced() throws IOException {
        return client.entries(quorum.leader().nodeId()).stream()
                .flatMap(entry -> entry.records().stream())
                .anyMatch(record -> record instanceof BrokerFenced fenced && fenced.brokerId() == id);
    }

    int answeredBeats() {
        return answeredBeats;
    }

    /** When the last heartbeat was sent, wall-clock milliseconds. */
    long lastBeatMs() {
        return lastBeatMs;
    }

    /** Acts like SIGSTOP: the kernel still accepts connections, but the broker does not answer. */
    void pause() {
        silent = true;
        mute = true;
    }

    /** Returns when the last heartbeat has been answered. */
    void endHeartbeats() {
        beats.shutdown();
        Awaitility.await("the last heartbeat").atMost(QuorumHarness.PATIENCE).until(beats::isTerminated);
    }

    void resume() {
        silent = false;
        mute = false;
    }

    /** Acts like kill -9: closes the sockets and sends nothing any more. */
    void kill() {
        silent = true;
        hide();
    }

    /** Acts like a firewall that rejects: connections break and are refused, but heartbeats arrive. */
    void hide() {
        try {
            listener.close();
            closeConnections();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void closeConnections() throws IOException {
        for (Socket connection : accepted) {
            connection.close();
        }
    }

    /** Listens again on the same port. */
    void show() throws IOException {
        int port = listener.getLocalPort();
        listener = new ServerSocket();
        listener.setReuseAddress(true);
        listener.bind(new java.net.InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        answering();
    }

    @Override
    public void close() throws IOException {
        beats.shutdownNow();
        hide();
        client.close();
        beatClient.close();
    }
}
