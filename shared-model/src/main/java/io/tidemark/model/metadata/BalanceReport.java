package io.tidemark.model.metadata;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The balancer's report for operators: the brokers' loads, its moves, and the obstacles to further ones. The active
 * controller builds it for {@code tidemark balance} and the console. Rates are bytes per second.
 *
 * @param mode on, advise or paused
 * @param moves those under way, and the next ones
 * @param bytesLeft an estimate that includes the moves beyond that list; {@code secondsLeft} likewise
 * @param pinned the number of partitions that clients have placed
 * @param obstacles each is the text of an {@link Obstacle}
 */
public record BalanceReport(
        String mode,
        List<Broker> brokers,
        List<Move> moves,
        long bytesLeft,
        long secondsLeft,
        int pinned,
        List<String> obstacles) {
    /** Stands before the former name of a deleted topic. */
    public static final String DELETED = "deleted ";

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

    /** @param topic its name, after {@link #DELETED} if it is deleted */
    public record Move(String topic, int partition, int from, int to, String why, long bytesLeft, boolean running) {}

    public Optional<Broker> broker(int id) {
        return brokers.stream().filter(broker -> broker.id() == id).findFirst();
    }

    /** Leaves out the obstacles that concern only an even load. */
    public List<String> obstaclesToRetirement() {
        return obstacles.stream()
                .filter(obstacle -> !obstacle.contains("evened out"))
                .toList();
    }

    /** Warns if no other broker would stay in the rack of this one. */
    public Optional<String> retirementWarning(int id) {
        return broker(id)
                .map(Broker::rack)
                .filter(rack -> !rack.isEmpty()
                        && brokers.stream()
                                .noneMatch(other -> other.id() != id && !other.retiring() && rack.equals(other.rack())))
                .map(
                        rack -> "broker " + id + " is the last one that stays in " + rack
                                + ". Without it, no record has a copy there, and the loss of another rack may lose records or stop writes");
    }

    /** Returns the report without the names of the topics that a client may not describe. */
    public BalanceReport visibleTo(Predicate<String> mayDescribe) {
        Predicate<String> sees = topic -> topic.isEmpty()
                || mayDescribe.test(topic.startsWith(DELETED) ? topic.substring(DELETED.length()) : topic);
        return new BalanceReport(
                mode,
                brokers,
                moves.stream().filter(move -> sees.test(move.topic())).toList(),
                bytesLeft,
                secondsLeft,
                pinned,
                obstacles.stream()
                        .map(Obstacle::parse)
                        .map(one -> sees.test(one.topic()) ? one.text() : one.textWithoutTopic())
                        .toList());
    }
}
