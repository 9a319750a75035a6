package io.tidemark.broker.api.transactions;

import com.google.common.collect.Lists;
import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.Gather;
import io.tidemark.broker.coordinator.transaction.BrokerTags;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.coordinator.transaction.Transactions;
import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.Request;
import io.tidemark.broker.core.transaction.TransactionPartition;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles AddPartitionsToTxn: up to version 3 from an old client for its own transaction (T2.9), from version 4 on from
 * partition leaders for many transactions (T2.10, T3.3, T3.4).
 */
final class AddPartitionsHandler implements ApiHandler {
    private static final short KNOWS_FENCED_VERSION = 2;
    private static final short FROM_LEADERS_VERSION = 4;

    /** One partition of the request; {@code partition} is null if this broker does not know it or refuses it. */
    private record Row(TransactionPartition partition, AddPartitionsToTxnPartitionResult result) {}

    private final TransactionContext context;
    private final Transactions transactions;

    AddPartitionsHandler(TransactionContext context, Transactions transactions) {
        this.context = context;
        this.transactions = transactions;
    }

    @Override
    public void handle(Call call) {
        AddPartitionsToTxnRequestData request = ((AddPartitionsToTxnRequest) call.body()).data();
        AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
        Gather gather =
                Gather.of(context.partitions(), call, () -> call.respond(new AddPartitionsToTxnResponse(response)));
        if (call.body().version() < FROM_LEADERS_VERSION) {
            List<Row> rows = rows(
                    request.v3AndBelowTopics(),
                    null,
                    name -> mayAdd(call.rights(), name),
                    response.resultsByTopicV3AndBelow());
            Producer producer = new Producer(request.v3AndBelowProducerId(), request.v3AndBelowProducerEpoch());
            boolean knowsFenced = call.body().version() >= KNOWS_FENCED_VERSION;
            submit(
                    rows,
                    all -> new Request.Add(request.v3AndBelowTransactionalId(), producer, all, call.connectionId()),
                    gather,
                    answer -> fill(rows, TransactionApis.code(answer.error(), knowsFenced)));
        } else {
            for (AddPartitionsToTxnTransaction asked : request.transactions()) {
                AddPartitionsToTxnResult result =
                        new AddPartitionsToTxnResult().setTransactionalId(asked.transactionalId());
                response.resultsByTransaction().add(result);
                fromLeader(asked, result, gather);
            }
        }
        gather.oneDone();
    }

    private static boolean mayAdd(Rights rights, String topic) {
        return !Topic.isInternal(topic)
                && (!rights.limited() || rights.may(AclOperation.WRITE, ResourceType.TOPIC, topic));
    }

    /** Of the internal topics only that of the groups takes markers. Each other has its coordinator as its only writer. */
    private static boolean takesMarkers(String topic) {
        return !Topic.isInternal(topic) || topic.equals(Topic.GROUP_METADATA_TOPIC_NAME);
    }

    private void fromLeader(AddPartitionsToTxnTransaction asked, AddPartitionsToTxnResult result, Gather gather) {
        BrokerTags.Question tag = BrokerTags.Question.of(asked);
        List<Row> all = rows(
                asked.topics(),
                tag == null ? null : tag.topicId(),
                AddPartitionsHandler::takesMarkers,
                result.topicResults());
        String id = asked.transactionalId();
        Producer producer = new Producer(asked.producerId(), asked.producerEpoch());
        Function<List<TransactionPartition>, Request> request = partitions -> {
            if (!asked.verifyOnly()) {
                return new Request.Register(id, producer, partitions);
            }
            return tag != null && tag.inquiry()
                    ? new Request.Inquire(producer, partitions.get(0))
                    : new Request.Verify(id, producer, partitions.get(0));
        };
        // Partitions are added together, but verified one by one.
        for (List<Row> rows : asked.verifyOnly() ? Lists.partition(all, 1) : List.of(all)) {
            submit(rows, request, gather, answer -> {
                fill(rows, answer.error().clientCode());
                if (tag != null && all.size() == 1) {
                    BrokerTags.addCoordinatorEpoch(result, answer.coordinatorEpoch());
                }
            });
        }
    }

    /** @param topicId the id that the topics must have; null for any */
    private List<Row> rows(
            Iterable<AddPartitionsToTxnTopic> topics,
            TopicId topicId,
            Predicate<String> permitted,
            AddPartitionsToTxnTopicResultCollection results) {
        ClusterImage image = context.image().get();
        List<Row> rows = new ArrayList<>();
        for (AddPartitionsToTxnTopic asked : topics) {
            TopicState topic = topicId == null ? image.topic(asked.name()) : image.anyTopic(topicId);
            boolean allowed = permitted.test(topic == null ? asked.name() : topic.name());
            AddPartitionsToTxnTopicResult result = new AddPartitionsToTxnTopicResult().setName(asked.name());
            results.add(result);
            // The results are a hash table, which needs quadratic time for repeated keys.
            for (int number : new LinkedHashSet<>(asked.partitions())) {
                PartitionState state = !allowed || topic == null ? null : topic.partition(number);
                Errors missing = allowed ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.TOPIC_AUTHORIZATION_FAILED;
                Row row = new Row(
                        state == null ? null : new TransactionPartition(topic.name(), state.id()),
                        new AddPartitionsToTxnPartitionResult()
                                .setPartitionIndex(number)
                                .setPartitionErrorCode(
                                        (state == null ? missing : Errors.OPERATION_NOT_ATTEMPTED).code()));
                result.resultsByPartition().add(row.result());
                rows.add(row);
            }
        }
        return rows;
    }

    /** Asks the coordinator about all rows, or about none if one of them is unknown. */
    private void submit(
            List<Row> rows,
            Function<List<TransactionPartition>, Request> request,
            Gather gather,
            Consumer<Answer> answered) {
        List<TransactionPartition> partitions = new ArrayList<>(rows.size());
        for (Row row : rows) {
            partitions.add(row.partition());
        }
        if (!partitions.isEmpty() && !partitions.contains(null)) {
            gather.oneMore();
            transactions.submit(request.apply(partitions), answer -> gather.done(() -> answered.accept(answer)));
        }
    }

    private static void fill(List<Row> rows, short error) {
        rows.forEach(row -> row.result().setPartitionErrorCode(error));
    }
}
