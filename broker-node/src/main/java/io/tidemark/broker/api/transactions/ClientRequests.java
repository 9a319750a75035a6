package io.tidemark.broker.api.transactions;

import io.tidemark.broker.coordinator.transaction.Transactions;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.Request;
import io.tidemark.broker.core.transaction.TransactionPartition;
import io.tidemark.broker.net.Call;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddOffsetsToTxnResponse;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;

/** Handles AddOffsetsToTxn and EndTxn, each of which is one request to the coordinator. */
final class ClientRequests {
    private static final short KNOWS_FENCED_VERSION = 2;
    private static final short NEW_CLIENT_VERSION = 5;

    private final Function<String, Optional<PartitionState>> groupPartitions;
    private final Transactions transactions;

    ClientRequests(Function<String, Optional<PartitionState>> groupPartitions, Transactions transactions) {
        this.groupPartitions = groupPartitions;
        this.transactions = transactions;
    }

    /** T2.9: adds the partition of {@code __consumer_offsets} that stores the group. */
    void addOffsets(Call call) {
        AddOffsetsToTxnRequestData request = ((AddOffsetsToTxnRequest) call.body()).data();
        Consumer<ErrorCode> respond = error -> call.respond(
                new AddOffsetsToTxnResponse(new AddOffsetsToTxnResponseData().setErrorCode(code(call, error))));
        groupPartitions
                .apply(request.groupId())
                .ifPresentOrElse(
                        partition -> transactions.submit(
                                new Request.Add(
                                        request.transactionalId(),
                                        new Producer(request.producerId(), request.producerEpoch()),
                                        List.of(new TransactionPartition(
                                                Topic.GROUP_METADATA_TOPIC_NAME, partition.id())),
                                        call.connectionId()),
                                answer -> respond.accept(retriable(answer.error()))),
                        () -> respond.accept(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
    }

    /** The client has named no topic, and would not understand that the coordinator does not know it yet. */
    private static ErrorCode retriable(ErrorCode error) {
        return error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : error;
    }

    /** T2.12, T2.13. */
    void end(Call call) {
        EndTxnRequestData request = ((EndTxnRequest) call.body()).data();
        transactions.submit(
                new Request.End(
                        request.transactionalId(),
                        new Producer(request.producerId(), request.producerEpoch()),
                        request.committed(),
                        call.body().version() >= NEW_CLIENT_VERSION,
                        call.connectionId()),
                answer -> call.respond(new EndTxnResponse(new EndTxnResponseData()
                        .setErrorCode(code(call, answer.error()))
                        .setProducerId(answer.producer().id())
                        .setProducerEpoch(answer.producer().epoch()))));
    }

    private static short code(Call call, ErrorCode error) {
        return TransactionApis.code(error, call.body().version() >= KNOWS_FENCED_VERSION);
    }
}
