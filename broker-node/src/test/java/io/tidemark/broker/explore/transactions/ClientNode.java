package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.Request;
import io.tidemark.broker.core.transaction.TransactionPartition;
import io.tidemark.broker.explore.Interned;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Models one incarnation of a transactional producer. The first one writes a transaction to both partitions, and then
 * one with the opposite outcome, so that a marker or batch in the wrong transaction shows. The second incarnation
 * commits one transaction.
 *
 * <p>Like Kafka's producer, it retries what is retriable, opens a new connection after a timeout, and aborts if a batch
 * fails. An old client then asks for a new epoch (KIP-360). Like franz-go, it does so too if the coordinator says that
 * it is fenced. If it gets the epoch, it takes its transaction for aborted and goes on.
 */
final class ClientNode extends Node {
    /** The reply to a batch that the client does not send again, as after its {@code delivery.timeout.ms}. */
    static final ErrorCode EXPIRED = ErrorCode.UNKNOWN_SERVER_ERROR;

    private static final int CONNECTIONS_PER_INCARNATION = 100;
    private static final Set<ErrorCode> RETRIABLE = Set.of(
            ErrorCode.REQUEST_TIMED_OUT,
            ErrorCode.NOT_COORDINATOR,
            ErrorCode.COORDINATOR_NOT_AVAILABLE,
            ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
            ErrorCode.CONCURRENT_TRANSACTIONS,
            ErrorCode.NOT_LEADER_OR_FOLLOWER,
            ErrorCode.NOT_ENOUGH_REPLICAS);

    /** @param plan the number of partitions of each transaction */
    record Launched(int incarnation, Producer producer, boolean newClient, List<Integer> plan) implements Origin {
        @Override
        public Node create(Interned<Call> calls) {
            return new ClientNode(this, calls);
        }
    }

    /** The client has asked for this outcome or assumes it, and the coordinator may have confirmed it. */
    record Ending(Batch transaction, boolean commit, boolean confirmed) {}

    final List<Ending> endings = new ArrayList<>();
    long connection;
    boolean finished;

    /** True while the client waits for {@link Event.Decided}. */
    boolean undecided;

    /** The last error that the client could not retry; NONE if there was none. */
    ErrorCode refusal = ErrorCode.NONE;

    /** True if the coordinator has refused the client a new epoch. */
    boolean lockedOut;

    private final boolean newClient;
    private final List<Integer> plan;
    private Producer producer;
    private Batch current;
    private int unacknowledged;
    private boolean batchFailed;

    private ClientNode(Launched origin, Interned<Call> calls) {
        super(new Address(Address.CLIENT, origin.incarnation()), calls);
        newClient = origin.newClient();
        plan = origin.plan();
        producer = origin.producer();
        connection = 1 + (long) CONNECTIONS_PER_INCARNATION * origin.incarnation();
    }

    @Override
    void react(Event event) {
        if (event instanceof Event.Replied replied) {
            if (call(replied.call()) instanceof Call.Produce produce) {
                produced(produce, replied.answer().error());
            } else {
                answered(((Call.ClientRequest) call(replied.call())).request(), replied.answer());
            }
        } else if (event instanceof Event.Decided decided) {
            undecided = false;
            end(decided.commit());
        } else if (producer.equals(Producer.NONE)) {
            askForEpoch();
        } else {
            begin();
        }
    }

    private void begin() {
        batchFailed = false;
        finished = endings.size() == plan.size();
        if (finished) {
            return;
        }
        int ordinal = current != null && current.producer().equals(producer) ? current.ordinal() + 1 : 0;
        current = new Batch(producer, ordinal, plan.get(endings.size()));
        if (newClient) {
            produce();
        } else {
            askToAdd();
        }
    }

    private void produce() {
        unacknowledged = current.partitions();
        for (int partition = 0; partition < current.partitions(); partition++) {
            send(new Call.Produce(address, partition, current, 0));
        }
    }

    private void produced(Call.Produce call, ErrorCode error) {
        if (RETRIABLE.contains(error)) {
            int attempt = call.attempt() + (error == ErrorCode.REQUEST_TIMED_OUT ? 1 : 0);
            send(new Call.Produce(address, call.receiver(), current, attempt));
            return;
        }
        batchFailed |= error != ErrorCode.NONE;
        if (error != ErrorCode.NONE && error != EXPIRED) {
            refusal = error;
        }
        if (--unacknowledged > 0) {
            return;
        }
        if (batchFailed) {
            end(false);
        } else if (endings.isEmpty() && address.epoch() == 0) {
            undecided = true;
        } else {
            end(endings.isEmpty() || !endings.get(0).commit());
        }
    }

    private void end(boolean commit) {
        endings.add(new Ending(current, commit, false));
        askToEnd(commit);
    }

    private void answered(Request request, Answer answer) {
        if (RETRIABLE.contains(answer.error())) {
            connection += answer.error() == ErrorCode.REQUEST_TIMED_OUT ? 1 : 0;
            retry(request);
        } else if (answer.error() != ErrorCode.NONE) {
            refused(request, answer.error());
        } else if (request instanceof Request.Add) {
            produce();
        } else if (request instanceof Request.End end) {
            endings.set(endings.size() - 1, new Ending(current, end.commit(), true));
            producer = newClient ? answer.producer() : producer;
            if (batchFailed && !newClient) {
                askForEpoch();
            } else {
                begin();
            }
        } else {
            if (!endings.isEmpty()) {
                endings.set(endings.size() - 1, new Ending(current, false, true));
            }
            producer = answer.producer();
            begin();
        }
    }

    private void refused(Request request, ErrorCode error) {
        refusal = error;
        lockedOut = request instanceof Request.Init;
        finished = newClient || lockedOut || error != ErrorCode.PRODUCER_FENCED;
        if (!finished) {
            if (request instanceof Request.Add) {
                endings.add(new Ending(current, false, false));
            }
            askForEpoch();
        }
    }

    private void retry(Request request) {
        if (request instanceof Request.End end) {
            askToEnd(end.commit());
        } else if (request instanceof Request.Add) {
            askToAdd();
        } else {
            askForEpoch();
        }
    }

    private void askForEpoch() {
        ask(new Request.Init(TRANSACTIONAL_ID, producer, TIMEOUT_MS, connection));
    }

    private void askToAdd() {
        List<TransactionPartition> partitions = IntStream.range(0, current.partitions())
                .mapToObj(Address::partition)
                .toList();
        ask(new Request.Add(TRANSACTIONAL_ID, producer, partitions, connection));
    }

    private void askToEnd(boolean commit) {
        ask(new Request.End(TRANSACTIONAL_ID, producer, commit, newClient, connection));
    }

    private void ask(Request request) {
        send(new Call.ClientRequest(address, request));
    }
}
