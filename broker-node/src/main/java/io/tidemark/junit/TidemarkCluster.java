package io.tidemark.junit;

import java.util.UUID;
import java.util.stream.Stream;

/**
 * A test's handle on the cluster that {@link Tidemark} has started: it gives the addresses, creates topics and injects
 * faults. A method returns when all running brokers know its effect, or throws IllegalStateException with the reason.
 * Thread-safe.
 */
public final class TidemarkCluster {
    private final ServerProcess server;
    private final String id = UUID.randomUUID().toString();
    private final String bootstrapServers;

    TidemarkCluster(ServerProcess server, Tidemark wanted) {
        this.server = server;
        this.bootstrapServers = call(
                "open", wanted.brokers(), String.join("\n", wanted.topics()), String.join("\n", wanted.settings()));
    }

    /** The value for {@code bootstrap.servers}. A broker keeps its port across restarts. */
    public String bootstrapServers() {
        return bootstrapServers;
    }

    /** Creates a topic, written as in {@link Tidemark#topics}. */
    public void createTopic(String topic) {
        call("createTopic", topic);
    }

    /** Returns the id of the partition's leader; -1 if it has none. */
    public int leader(String topic, int partition) {
        return Integer.parseInt(call("leader", topic, partition));
    }

    /** Ends a broker as {@code kill -9} does: it closes no log, and tells nobody. */
    public void kill(int broker) {
        call("kill", broker);
    }

    /** Shuts a broker down in order. */
    public void stop(int broker) {
        call("stop", broker);
    }

    /** Starts a killed or stopped broker with its data, and waits until it is back in its ISRs. */
    public void start(int broker) {
        call("start", broker);
    }

    /** Freezes a broker with its connections open, and waits until its session has run out. */
    public void pause(int broker) {
        call("pause", broker);
    }

    /** Continues a paused broker, and waits until it is back in its ISRs. */
    public void resume(int broker) {
        call("resume", broker);
    }

    /** Kills the partition's leader, and returns its id. */
    public int killLeader(String topic, int partition) {
        return Integer.parseInt(call("killLeader", topic, partition));
    }

    /** Kills the broker that coordinates this consumer group, and returns its id. */
    public int killCoordinator(String group) {
        return Integer.parseInt(call("killCoordinator", group));
    }

    /** Kills the broker that coordinates this transactional id, and returns its id. */
    public int killTransactionCoordinator(String transactionalId) {
        return Integer.parseInt(call("killTransactionCoordinator", transactionalId));
    }

    /** Makes another in-sync replica the leader, and returns its id. */
    public int moveLeader(String topic, int partition) {
        return Integer.parseInt(call("moveLeader", topic, partition));
    }

    /** Answers the next such request of any client with the error, and does not apply it. Faults of one API queue up. */
    public void failNext(Api api, KafkaError error) {
        call("failNext", api, error);
    }

    /** The same with any error of Kafka's protocol, by its name. */
    public void failNext(Api api, String error) {
        call("failNext", api, error);
    }

    /** Applies the next such request of any client, and closes its connection in place of the answer. */
    public void loseNextResponse(Api api) {
        call("loseNextResponse", api);
    }

    /** Returns how many faults of {@link #failNext} and {@link #loseNextResponse} have not hit a request yet. */
    public int waitingFaults() {
        return Integer.parseInt(call("waitingFaults"));
    }

    /**
     * Begins to watch the clients and groups of some topics. Call it before they start, and ask it for its findings at the end.
     *
     * @param topics a regular expression, such as {@code "pay.*"}
     */
    public Watch watch(String topics) {
        return watch(topics, "");
    }

    /** @param recordId "key" or "header:NAME": what identifies a record, so that the watch finds those that are stored twice */
    public Watch watch(String topics, String recordId) {
        return new Watch(this, call("watch", topics, recordId));
    }

    /** Returns the faults so far, and the controllers' decisions with their causes. A failed test prints this. */
    public String history() {
        return call("history");
    }

    String call(String method, Object... arguments) {
        return server.call(
                Stream.concat(Stream.of(id, method), Stream.of(arguments).map(Object::toString))
                        .toList());
    }
}
