package io.tidemark.broker.api.transactions;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.Gather;
import io.tidemark.broker.coordinator.transaction.Transactions;
import io.tidemark.broker.core.transaction.MissingMarker;
import io.tidemark.broker.core.transaction.Transaction;
import io.tidemark.broker.core.transaction.TransactionPartition;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.security.access.Rights;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Handles DescribeTransactions (T2.26). Of an ending transaction it names the partitions that lack their markers. */
final class DescribeTransactionsHandler implements ApiHandler {
    private final Partitions partitions;
    private final Transactions transactions;

    DescribeTransactionsHandler(Partitions partitions, Transactions transactions) {
        this.partitions = partitions;
        this.transactions = transactions;
    }

    @Override
    public void handle(Call call) {
        DescribeTransactionsResponseData response = new DescribeTransactionsResponseData();
        Gather gather = Gather.of(partitions, call, () -> call.respond(new DescribeTransactionsResponse(response)));
        // Once each: a short request must not ask for a large transaction a million times.
        for (String id : new LinkedHashSet<>(
                ((DescribeTransactionsRequest) call.body()).data().transactionalIds())) {
            DescribeTransactionsResponseData.TransactionState row =
                    new DescribeTransactionsResponseData.TransactionState().setTransactionalId(id);
            response.transactionStates().add(row);
            if (!call.rights().may(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id)) {
                row.setErrorCode(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code());
                continue;
            }
            gather.oneMore();
            transactions.ask(
                    id,
                    coordinator -> {
                        Transaction transaction = coordinator.transaction(id);
                        List<MissingMarker> missing = coordinator.missingMarkers(id);
                        gather.done(() -> fill(row, transaction, missing, call.rights()));
                    },
                    error -> gather.done(() -> row.setErrorCode(error.clientCode())));
        }
        gather.oneDone();
    }

    private static void fill(
            DescribeTransactionsResponseData.TransactionState row,
            Transaction transaction,
            List<MissingMarker> missing,
            Rights rights) {
        if (transaction == null) {
            row.setErrorCode(Errors.TRANSACTIONAL_ID_NOT_FOUND.code());
            return;
        }
        row.setTransactionState(transaction.state().kafkaName())
                .setTransactionTimeoutMs(transaction.timeoutMs())
                .setTransactionStartTimeMs(transaction.startedMs())
                .setProducerId(transaction.producer().id())
                .setProducerEpoch(transaction.producer().epoch());
        Stream<TransactionPartition> open = missing.isEmpty()
                ? transaction.partitions().stream()
                : missing.stream().map(MissingMarker::partition);
        open.filter(partition -> rights.has(AclOperation.DESCRIBE, ResourceType.TOPIC, partition.topic()))
                .sorted(Comparator.comparing(TransactionPartition::topic).thenComparing(TransactionPartition::id))
                .forEach(partition -> {
                    DescribeTransactionsResponseData.TopicData topic =
                            row.topics().find(partition.topic());
                    if (topic == null) {
                        topic = new DescribeTransactionsResponseData.TopicData().setTopic(partition.topic());
                        row.topics().add(topic);
                    }
                    topic.partitions().add(partition.id().partition());
                });
    }
}
