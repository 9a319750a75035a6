package io.tidemark.model.metadata;

import java.util.List;

/**
 * The balancer's report for operators: the brokers' loads, its moves, and the obstacles to further ones. The active
 * controller builds it for {@code tidemark balance} and the console. Rates are bytes per second.
 *
 * @param mode on, advise or paused
 * @param moves those under way, and the next ones
 * @param bytesLeft an estimate that includes the moves beyond that list; {@code secondsLeft} likewise
 * @param pinned the number of partitions that clients have placed
 */
public record BalanceReport(
        String mode,
        List<Broker> brokers,
        List<Move> moves,
        long bytesLeft,
        long secondsLeft,
        int pinned,
        List<String> obstacles) {
    /** @param diskPercent -1 if unknown */
    public record Broker(
            int id,
            String rack,
            boolean present,
            boolean retiring,
            int replicas,
            int leaders,
            long bytes,
            int diskPercent,
            long writeRate,
            long servedRate) {}

    public record Move(String topic, int partition, int from, int to, String why, long bytesLeft, boolean running) {}
}
