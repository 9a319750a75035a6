package io.tidemark.broker.mirror.driver;

import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.coordinator.transaction.TransactionList;
import io.tidemark.broker.core.mirror.driver.LocalCluster.Ids;
import io.tidemark.broker.core.transaction.StateRecord;
import io.tidemark.broker.net.Caller;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Tells a driver the groups and transactional ids that this broker coordinates, so that no copied grant opens them (M6). */
public record UsedIds(Groups groups, TransactionList transactions) {
    public static final Question<String[], Ids> QUESTION =
            new Question<>(QuestionId.MIRROR_IDS, String[].class, Ids.class);

    /** Blocks. Fails while a coordinator loads. */
    public CompletableFuture<Ids> beginningWith(String[] prefixes) {
        List<StateRecord> records = transactions
                .matching(record -> Stream.of(prefixes).anyMatch(record.id()::startsWith))
                .orElseThrow(Errors.COORDINATOR_LOAD_IN_PROGRESS::exception);
        Set<String> examples = Stream.of(prefixes)
                .flatMap(prefix ->
                        records.stream().map(StateRecord::id).filter(id -> id.startsWith(prefix)).findAny().stream())
                .collect(Collectors.toSet());
        return groups.ids(Caller.BROKER.asking(ApiKeys.LIST_GROUPS)).thenApply(ids -> new Ids(ids, examples));
    }
}
