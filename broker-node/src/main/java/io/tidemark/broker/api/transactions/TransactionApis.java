package io.tidemark.broker.api.transactions;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.coordinator.transaction.Transactions;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;

/** Registers the APIs about producer ids and transactions. */
public final class TransactionApis {
    private TransactionApis() {}

    /**
     * Returns the handler of each API.
     *
     * @param groupPartitions returns the partition of {@code __consumer_offsets} that stores a group, once it exists
     */
    public static Map<ApiKeys, ApiHandler> handlers(
            TransactionContext context,
            Transactions transactions,
            Function<String, Optional<PartitionState>> groupPartitions) {
        ClientRequests clients = new ClientRequests(groupPartitions, transactions);
        Map<ApiKeys, ApiHandler> handlers = new EnumMap<>(ApiKeys.class);
        handlers.put(
                ApiKeys.INIT_PRODUCER_ID,
                new InitProducerIdHandler(
                        context.producerIds(), context.partitions().producers(), transactions::submit));
        handlers.put(ApiKeys.ADD_PARTITIONS_TO_TXN, new AddPartitionsHandler(context, transactions));
        handlers.put(ApiKeys.ADD_OFFSETS_TO_TXN, clients::addOffsets);
        handlers.put(ApiKeys.END_TXN, clients::end);
        handlers.put(ApiKeys.WRITE_TXN_MARKERS, new WriteMarkersHandler(context));
        handlers.put(
                ApiKeys.DESCRIBE_TRANSACTIONS, new DescribeTransactionsHandler(context.partitions(), transactions));
        handlers.put(ApiKeys.LIST_TRANSACTIONS, new ListTransactionsHandler(context, transactions));
        return handlers;
    }

    /** T1.2: returns the code of an error for a client that may not know PRODUCER_FENCED. */
    static short code(ErrorCode error, boolean knowsFenced) {
        return (error == ErrorCode.PRODUCER_FENCED && !knowsFenced ? ErrorCode.INVALID_PRODUCER_EPOCH : error)
                .clientCode();
    }
}
