package io.tidemark.broker.health.lag;

import com.google.common.collect.Maps;
import io.tidemark.broker.health.CoordinatorWatch;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.broker.net.relay.Reply;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the transactional ids of open transactions for {@link LagSampler}. A partition leader knows only the producer
 * id, which tells an operator nothing, so this class asks the transaction coordinators. Both methods block.
 */
public record TransactionNames(CoordinatorWatch coordinators, Relay relay) {
    public static final Question<Wanted, Found> QUESTION =
            new Question<>(QuestionId.TRANSACTION_NAMES, Wanted.class, Found.class);

    private static final Logger LOG = LoggerFactory.getLogger(TransactionNames.class);
    private static final long PATIENCE_MS = 1_000;
    /** Longer ids stay unnamed, because a sample repeats the id for each partition. */
    private static final int LONGEST_ID = 1_000;

    public record Wanted(Set<Long> producers) {}

    public record Found(Map<Long, String> byProducer) {}

    /** Returns the ids by producer id, without those whose coordinator does not answer. */
    Map<Long, String> of(Set<Long> producers) {
        List<Reply<Found>> replies =
                producers.stream()
                        .collect(Collectors.groupingBy(coordinators::brokerOf, Collectors.toSet()))
                        .entrySet()
                        .stream()
                        .filter(ofBroker -> ofBroker.getKey() >= 0)
                        .map(ofBroker -> relay.ask(ofBroker.getKey(), QUESTION, new Wanted(ofBroker.getValue())))
                        .toList();
        Map<Long, String> names = new HashMap<>();
        for (Reply<Found> reply : replies) {
            try {
                names.putAll(reply.await(PATIENCE_MS).byProducer());
            } catch (IOException e) {
                LOG.debug("some open transactions stay unnamed: {}", e.getMessage());
            }
        }
        return names;
    }

    public Found answer(Wanted wanted) {
        return new Found(Maps.filterValues(
                coordinators.idsOf(wanted.producers(), PATIENCE_MS), id -> id.length() <= LONGEST_ID));
    }
}
