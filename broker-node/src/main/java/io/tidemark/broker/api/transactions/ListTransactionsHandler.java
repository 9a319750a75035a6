package io.tidemark.broker.api.transactions;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.coordinator.transaction.TransactionList;
import io.tidemark.broker.coordinator.transaction.Transactions;
import io.tidemark.broker.core.transaction.StateRecord;
import io.tidemark.broker.core.transaction.Transaction;
import io.tidemark.broker.core.transaction.TransactionState;
import io.tidemark.broker.net.Call;
import io.tidemark.common.pattern.ClientPatterns;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles ListTransactions (T2.26): lists the transactional ids of all coordinators of this broker. Runs on a worker,
 * which takes the ids from the loops a few at a time, and checks rights and filters itself.
 */
final class ListTransactionsHandler implements ApiHandler {
    /** Kafka has two more states, which exist only in its memory. */
    private static final Set<String> STATES = Stream.concat(
                    Stream.of(TransactionState.values()).map(TransactionState::kafkaName),
                    Stream.of("Dead", "PrepareEpochFence"))
            .collect(Collectors.toUnmodifiableSet());

    private static final int LONGEST_PATTERN = 1_000;

    private final TransactionContext context;
    private final TransactionList list;

    ListTransactionsHandler(TransactionContext context, Transactions transactions) {
        this.context = context;
        this.list = new TransactionList(context, transactions);
    }

    @Override
    public void handle(Call call) {
        ListTransactionsRequestData request = ((ListTransactionsRequest) call.body()).data();
        ListTransactionsResponseData response = new ListTransactionsResponseData();
        Pattern ids = patternOf(request.transactionalIdPattern());
        if (ids == null) {
            call.respond(new ListTransactionsResponse(response.setErrorCode(Errors.INVALID_REGULAR_EXPRESSION.code())));
            return;
        }
        request.stateFilters().stream()
                .filter(state -> !STATES.contains(state))
                .forEach(response.unknownStateFilters()::add);
        Predicate<StateRecord> visible =
                record -> call.rights().has(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, record.id());
        // The right comes first, so that the time of a match tells nothing about a hidden id.
        Predicate<StateRecord> wanted = visible.and(filter(request, ids));
        Errors error;
        try {
            error = list(wanted, response);
        } catch (StackOverflowError e) {
            // RE2/J's matcher recurses once for each optional part of a pattern, so a short one can overflow the stack.
            error = Errors.INVALID_REGULAR_EXPRESSION;
        }
        if (error != Errors.NONE) {
            response.setErrorCode(error.code()).transactionStates().clear();
        }
        call.respond(new ListTransactionsResponse(response));
    }

    private Errors list(Predicate<StateRecord> wanted, ListTransactionsResponseData response) {
        Optional<List<StateRecord>> found = list.matching(wanted);
        found.ifPresent(records ->
                records.forEach(record -> response.transactionStates().add(rowOf(record))));
        return found.isPresent() ? Errors.NONE : Errors.COORDINATOR_LOAD_IN_PROGRESS;
    }

    private static ListTransactionsResponseData.TransactionState rowOf(StateRecord record) {
        return new ListTransactionsResponseData.TransactionState()
                .setTransactionalId(record.id())
                .setProducerId(record.transaction().producer().id())
                .setTransactionState(record.transaction().state().kafkaName());
    }

    private Predicate<StateRecord> filter(ListTransactionsRequestData request, Pattern ids) {
        Set<String> states = new HashSet<>(request.stateFilters());
        Set<Long> producers = new HashSet<>(request.producerIdFilters());
        long nowMs = context.wallClock().getAsLong();
        return record -> {
            Transaction transaction = record.transaction();
            return (states.isEmpty() || states.contains(transaction.state().kafkaName()))
                    && (producers.isEmpty()
                            || producers.contains(transaction.producer().id()))
                    && (request.durationFilter() < 0 || nowMs - transaction.startedMs() > request.durationFilter())
                    && (ids.pattern().isEmpty() || ids.matches(record.id()));
        };
    }

    /** Returns null if the pattern is invalid or too large. The empty pattern stands for all ids. */
    private static Pattern patternOf(String text) {
        String pattern = text == null ? "" : text;
        try {
            boolean safe = pattern.length() <= LONGEST_PATTERN && ClientPatterns.isSafe(pattern);
            return safe ? Pattern.compile(pattern) : null;
        } catch (PatternSyntaxException e) {
            return null;
        }
    }
}
