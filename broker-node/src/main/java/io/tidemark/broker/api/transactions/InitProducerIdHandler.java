package io.tidemark.broker.api.transactions;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.coordinator.transaction.ProducerIdSource;
import io.tidemark.broker.coordinator.transaction.Transactions;
import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.Request;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.ProducerRoom;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.ErrorCode;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles InitProducerId (T2.3). A request with a transactional id goes to its coordinator. Any other producer receives
 * a new id with epoch 0, also if it has an id and requests a new epoch (KIP-360), since nothing ties it to the old one.
 * While no id is available, clients receive COORDINATOR_LOAD_IN_PROGRESS, which all of them retry. A producer that
 * has just started receives POLICY_VIOLATION if the broker has no room for it (B44).
 */
public final class InitProducerIdHandler implements ApiHandler {
    private static final Logger LOG = LoggerFactory.getLogger(InitProducerIdHandler.class);
    private static final int TIMEOUT_MS = 5000;
    private static final short KNOWS_FENCED_VERSION = 4;

    private final ProducerIdSource ids;
    private final ProducerRoom room;
    private final RateLimiter complaints = RateLimiter.create(1.0 / 60);
    private final BiConsumer<Request, Consumer<Answer>> coordinators;

    /** @param coordinators see {@link Transactions#submit} */
    public InitProducerIdHandler(
            ProducerIdSource ids, ProducerRoom room, BiConsumer<Request, Consumer<Answer>> coordinators) {
        this.ids = ids;
        this.room = room;
        this.coordinators = coordinators;
    }

    @Override
    public void handle(Call call) {
        InitProducerIdRequestData request = ((InitProducerIdRequest) call.body()).data();
        if (request.transactionalId() != null || call.rights().hasOnCluster(AclOperation.IDEMPOTENT_WRITE)) {
            init(call, request);
            return;
        }
        call.rights().mayWriteAnyTopic().whenComplete((allowed, failure) -> {
            if (failure != null) {
                respond(call, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, Producer.NONE);
            } else if (allowed || call.rights().mayOnCluster(AclOperation.IDEMPOTENT_WRITE)) {
                // The second question puts a refusal into the audit log.
                init(call, request);
            } else {
                call.respond(call.body().getErrorResponse(0, Errors.CLUSTER_AUTHORIZATION_FAILED.exception()));
            }
        });
    }

    /** May be called on any thread if the request has no transactional id. */
    private void init(Call call, InitProducerIdRequestData request) {
        Producer named = new Producer(request.producerId(), request.producerEpoch());
        boolean valid = named.equals(Producer.NONE) || named.id() >= 0 && named.epoch() >= 0;
        if (!valid || "".equals(request.transactionalId())) {
            respond(call, ErrorCode.INVALID_REQUEST, Producer.NONE);
        } else if (request.transactionalId() != null) {
            coordinators.accept(
                    new Request.Init(
                            request.transactionalId(),
                            named,
                            request.transactionTimeoutMs(),
                            call.connectionId(),
                            CopyState.FIRST_UNIQUE_PRODUCER_ID,
                            room.admitsNewProducer()),
                    answer -> respond(call, answer.error(), answer.producer()));
        } else if (named.equals(Producer.NONE) && !room.admitsNewProducer()) {
            if (complaints.tryAcquire()) {
                LOG.warn("refused a new producer at {}: {}", call.clientAddress(), room.describe(List.of()));
            }
            respond(call, ErrorCode.POLICY_VIOLATION, Producer.NONE);
        } else {
            ids.next()
                    .toCompletableFuture()
                    .orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .whenComplete((id, failure) -> {
                        if (failure == null) {
                            respond(call, ErrorCode.NONE, new Producer(id, (short) 0));
                        } else {
                            respond(call, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, Producer.NONE);
                        }
                    });
        }
    }

    private static void respond(Call call, ErrorCode error, Producer producer) {
        call.respond(new InitProducerIdResponse(new InitProducerIdResponseData()
                .setErrorCode(TransactionApis.code(error, call.body().version() >= KNOWS_FENCED_VERSION))
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())));
    }
}
