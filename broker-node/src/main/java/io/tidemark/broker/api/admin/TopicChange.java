package io.tidemark.broker.api.admin;

import io.tidemark.broker.net.Allowance;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/**
 * One request that changes topics or their configuration. Refuses invalid rows here if that needs no look at the
 * cluster, so that they never become an entry of the metadata log, and submits the other rows to the controllers as one
 * command.
 *
 * @param <T> a row that is submitted to the controllers
 */
final class TopicChange<T> {
    /**
     * Most partitions or topics that one request may change. Limits the size of a metadata entry and the work of the
     * active controller.
     */
    static final int MAX_PER_REQUEST = 10_000;

    private static final String THROTTLED = "the quota controller_mutation_rate is used up: retry after the throttle"
            + " time, or raise the quota with kafka-configs";

    /** The outcome of one row. {@code partitions} and {@code replicationFactor} are -1 if unknown. */
    record Outcome(String name, TopicId topicId, int partitions, int replicationFactor, Errors error, String message) {
        /** Creates an outcome of which only the error is known, which may be NONE. */
        static Outcome refused(String name, TopicId topicId, Errors error, String message) {
            return new Outcome(name, topicId, -1, -1, error, message);
        }
    }

    /** Returns the names that occur more than once. */
    static <N> Set<N> repeated(Collection<N> names) {
        Set<N> seen = new HashSet<>();
        return names.stream().filter(name -> !seen.add(name)).collect(Collectors.toSet());
    }

    private final List<Outcome> outcomes = new ArrayList<>();
    private final List<T> submitted = new ArrayList<>();
    /** For each element of {@link #submitted} the index of its outcome in {@link #outcomes}. */
    private final List<Integer> places = new ArrayList<>();

    /** Adds a row that the controllers do not get: it is refused, or with NONE already done. */
    void refuse(String name, TopicId topicId, Errors error, String message) {
        outcomes.add(Outcome.refused(name, topicId, error, message));
    }

    /** Adds a row that is submitted to the controllers. Its outcome is a timeout until they answer. */
    void ask(String name, TopicId topicId, T row) {
        places.add(outcomes.size());
        submitted.add(row);
        outcomes.add(Outcome.refused(
                name,
                topicId,
                Errors.REQUEST_TIMED_OUT,
                "the controllers did not answer in time: the change may or may not have been made"));
    }

    /** Refuses every row that was to be submitted. */
    void refuseAll(Errors error, String message) {
        for (int place : places) {
            Outcome named = outcomes.get(place);
            outcomes.set(place, Outcome.refused(named.name(), named.topicId(), error, message));
        }
        submitted.clear();
        places.clear();
    }

    /**
     * Charges the rows that were to be submitted to the client's quota, in order, and refuses those that exceed it
     * (U5.7).
     *
     * @param partitions returns how many partitions a row creates or deletes
     */
    void charge(Allowance allowance, ToLongFunction<T> partitions) {
        List<T> rows = List.copyOf(submitted);
        List<Integer> rowPlaces = List.copyOf(places);
        submitted.clear();
        places.clear();
        for (int i = 0; i < rows.size(); i++) {
            int place = rowPlaces.get(i);
            if (allowance.takePartitions(partitions.applyAsLong(rows.get(i)))) {
                submitted.add(rows.get(i));
                places.add(place);
            } else {
                Outcome named = outcomes.get(place);
                outcomes.set(
                        place,
                        Outcome.refused(named.name(), named.topicId(), Errors.THROTTLING_QUOTA_EXCEEDED, THROTTLED));
            }
        }
    }

    /**
     * Submits the rows, if there are any, and passes one outcome for each row to {@code then}, in the order of the
     * request. {@code then} may be called on any thread.
     */
    void submit(
            QuorumRequest quorum,
            int timeoutMs,
            Function<List<T>, QuorumCommand> command,
            Consumer<List<Outcome>> then) {
        if (submitted.isEmpty()) {
            then.accept(outcomes);
            return;
        }
        quorum.submit(command.apply(List.copyOf(submitted)), timeoutMs, (answer, failure) -> {
            if (answer != null) {
                settle(answer.reply());
            }
            then.accept(outcomes);
        });
    }

    private void settle(QuorumReply reply) {
        if (reply instanceof QuorumReply.Topics topics && topics.results().size() == places.size()) {
            for (int i = 0; i < places.size(); i++) {
                outcomes.set(places.get(i), outcome(topics.results().get(i)));
            }
        } else if (reply instanceof QuorumReply.Rows rows && rows.rows().size() == places.size()) {
            for (int i = 0; i < places.size(); i++) {
                QuorumReply.Rows.Row row = rows.rows().get(i);
                Outcome named = outcomes.get(places.get(i));
                String message = row.error() == ErrorCode.NONE ? null : row.message();
                outcomes.set(
                        places.get(i),
                        Outcome.refused(
                                named.name(),
                                named.topicId(),
                                Errors.forCode(row.error().clientCode()),
                                message));
            }
        } else if (reply instanceof QuorumReply.Refused refused) {
            refuseAll(Errors.forCode(refused.error().clientCode()), refused.message());
        } else {
            refuseAll(Errors.UNKNOWN_SERVER_ERROR, "the controllers sent an unexpected answer");
        }
    }

    private static Outcome outcome(QuorumReply.Topics.Result result) {
        return new Outcome(
                result.name(),
                result.topicId(),
                result.partitions(),
                result.replicationFactor(),
                Errors.forCode(result.error().clientCode()),
                result.error() == ErrorCode.NONE ? null : result.message());
    }
}
