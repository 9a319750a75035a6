package io.tidemark.broker.sim;

import io.tidemark.broker.coordinator.transaction.BrokerTags;
import io.tidemark.broker.core.transaction.TransactionState;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.PartitionState;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;

/**
 * Watches requests and logs for each {@link Situation}, whether a plot or chance has led to it. Plots also wait here
 * for the moment of their next fault.
 */
final class Situations {
    /** A moment in the life of a transaction. */
    enum Moment {
        PARTITIONS_REPLICATED,
        END_ARRIVES,
        DECISION_REPLICATED,
        EPOCH_REPLICATED,
        MARKER_ARRIVES,
        MARKER_WRITTEN,
        COMPLETE_REPLICATED
    }

    /**
     * @param broker where it happens; for a replicated record, the leader in the newest metadata
     * @param transaction null if there is none, or if it is not known
     */
    record Cue(int broker, String id, ClientTransaction transaction) {}

    private record Awaited(Moment moment, Predicate<Cue> handled) {}

    private record OfProducer(PartitionId partition, long producerId) {}

    private final Simulation sim;
    private final TransactionChecks checks;
    private final Set<Situation> reached = EnumSet.noneOf(Situation.class);
    private final List<Awaited> awaited = new ArrayList<>();

    /** The first Prepare record of each id, and marker of each producer, that is written and not exposed. */
    private final Map<String, BatchContent.State> unexposedDecisions = new HashMap<>();

    private final Map<OfProducer, PartitionHistory.Batch> unexposedMarkers = new HashMap<>();
    private final Set<String> usedByOldClients = new HashSet<>();

    /** The open transactions by their ids, until a coordinator's log has had a loss. Plots aim only at these. */
    private final Map<String, StateHistory.Run> ongoing = new HashMap<>();

    private final Map<Integer, Long> indexLostAt = new HashMap<>();

    /** For each broker, a transaction that was aborted in its absence. */
    private final Map<Integer, TransactionScan.Span> missed = new HashMap<>();

    Situations(Simulation sim, TransactionChecks checks) {
        this.sim = sim;
        this.checks = checks;
    }

    Set<Situation> reached() {
        return reached;
    }

    void reached(Situation situation) {
        reached.add(situation);
    }

    private void reachedIf(boolean holds, Situation situation) {
        if (holds) {
            reached(situation);
        }
    }

    /** Passes each such moment to {@code handled} until that returns true. It may be called within a broker's turn. */
    void await(Moment moment, Predicate<Cue> handled) {
        awaited.add(new Awaited(moment, handled));
    }

    private void cue(Moment moment, int broker, String id, ClientTransaction transaction) {
        for (Awaited one : List.copyOf(awaited)) {
            if (one.moment() == moment && sim.faultsGoOn() && one.handled().test(new Cue(broker, id, transaction))) {
                awaited.remove(one);
                return;
            }
        }
    }

    boolean isOpen(String id) {
        return ongoing.containsKey(id);
    }

    // ---- requests ----

    /** Called before a broker handles the request of a producer; {@code transaction} is null for InitProducerId. */
    void arrives(int broker, AbstractRequest request, ClientTransaction transaction) {
        if (request instanceof InitProducerIdRequest init) {
            initArrives(broker, init.data());
            return;
        }
        StateHistory.OfId id = checks.states().of(transaction.id);
        StateHistory.Run own = transaction.run;
        boolean nextIsOpen = id.is(TransactionState.ONGOING) && own != null && id.run != own;
        boolean imposed = own != null && own.imposed;
        if (request instanceof EndTxnRequest end) {
            boolean atCoordinator =
                    sim.transactions().coordinatorOf(transaction.id).leader() == broker;
            reachedIf(
                    atCoordinator && nextIsOpen && !imposed && transaction.newClient,
                    Situation.TX2_LATE_END_OF_NEW_CLIENT);
            reachedIf(
                    atCoordinator && nextIsOpen && id.run.producer.equals(transaction.producer),
                    Situation.TX2_LATE_END_OF_OLD_CLIENT);
            reachedIf(atCoordinator && imposed && end.data().committed(), Situation.TX14_COMMIT_AFTER_ABORT);
            if (atCoordinator && own != null && own == ongoing.get(transaction.id)) {
                cue(Moment.END_ARRIVES, broker, transaction.id, transaction);
            }
        } else if (request instanceof TxnOffsetCommitRequest) {
            PartitionState offsets = sim.transactions().offsets();
            boolean couldJoin = nextIsOpen
                    && id.run.producer.equals(transaction.producer)
                    && id.run.partitions.contains(offsets.id());
            reachedIf(couldJoin && offsets.leader() == broker, Situation.TX2_LATE_OFFSETS_OF_OLD_CLIENT);
        } else if (request instanceof ProduceRequest && own != null && Boolean.FALSE.equals(own.commit)) {
            reachedIf(imposed && transaction.asked == null, Situation.TX14_BATCH_AFTER_ABORT);
            reachedIf(!imposed && id.run == null, Situation.TX3_LATE_BATCH_BETWEEN_TRANSACTIONS);
            reachedIf(!imposed && nextIsOpen, Situation.TX3_LATE_BATCH_IN_NEXT_TRANSACTION);
        }
        reachedIf(own == null && id.last != null && id.last.ending(), Situation.TX15_REQUEST_WHILE_ENDING);
        reachedIf(imposed && nextIsOpen && transaction.asked == null, Situation.TX26_FENCED_PRODUCER_GOES_ON);
    }

    private void initArrives(int broker, InitProducerIdRequestData init) {
        StateHistory.OfId id = checks.states().of(init.transactionalId());
        PartitionState coordinator = sim.transactions().coordinatorOf(init.transactionalId());
        if (coordinator.leader() == broker) {
            reachedIf(
                    id.is(TransactionState.ONGOING) && coordinator.underMinIsr(), Situation.TX11_FENCING_BELOW_MIN_ISR);
            Identity next = new Identity(init.producerId(), (short) (init.producerEpoch() + 1));
            reachedIf(
                    id.is(TransactionState.EMPTY)
                            && id.last.producer().equals(next)
                            && id.lastIn < coordinator.leaderEpoch(),
                    Situation.TX13_INIT_IS_REPEATED_AT_SUCCESSOR);
        }
    }

    /** Called before a broker handles the markers of another one. */
    void markersArrive(int broker, WriteTxnMarkersRequest request) {
        for (WriteTxnMarkersRequestData.WritableTxnMarker marker :
                request.data().markers()) {
            BrokerTags.Delivery delivery = BrokerTags.Delivery.of(marker);
            PartitionId partition = new PartitionId(
                    delivery.topicId(),
                    marker.topics().get(0).partitionIndexes().get(0));
            TransactionScan scan = checks.scan(partition);
            if (scan == null
                    || !scan.intact()
                    || !checks.decisionsIntact()
                    || scan.history.state().leader() != broker) {
                continue;
            }
            TransactionScan.Span open = scan.openOf(marker.producerId());
            if (open != null && open.owner.run.firstOffset > delivery.decisionOffset()) {
                reached(Situation.TX5_MARKER_MEETS_NEXT_TRANSACTION);
            } else if (open != null) {
                cue(Moment.MARKER_ARRIVES, broker, open.owner.id, open.owner);
            }
            reachedIf(
                    scan.spans().stream()
                            .anyMatch(span -> span.producerId == marker.producerId()
                                    && span.marker != TransactionScan.OPEN
                                    && span.owner.run.firstOffset < delivery.decisionOffset()
                                    && !span.owner.run.complete),
                    Situation.TX6_MARKER_COMES_AGAIN);
        }
    }

    void refused(Errors error) {
        reachedIf(
                error == Errors.CONCURRENT_TRANSACTIONS || error == Errors.NOT_ENOUGH_REPLICAS, Situation.TOLD_TO_WAIT);
    }

    // ---- logs ----

    void written(TransactionScan scan, int broker, PartitionHistory.Batch batch, BatchContent content) {
        if (content instanceof BatchContent.States states) {
            states.records().stream()
                    .filter(BatchContent.State::ending)
                    .forEach(record -> unexposedDecisions.putIfAbsent(record.id(), record));
        } else if (content instanceof BatchContent.End && scan.openOf(batch.producer()) != null) {
            unexposedMarkers.putIfAbsent(new OfProducer(scan.history.id(), batch.producer()), batch);
            ClientTransaction owner = scan.openOf(batch.producer()).owner;
            cue(Moment.MARKER_WRITTEN, broker, owner.id, owner);
        }
    }

    /** @param run the transaction that was open or ending before this record; null if there was none */
    void stateExposed(BatchContent.State before, BatchContent.State record, int epoch, StateHistory.Run run) {
        int coordinator = sim.transactions().coordinatorOf(record.id()).leader();
        ongoing.compute(
                record.id(),
                (id, old) -> record.state() == TransactionState.ONGOING
                        ? checks.states().of(id).run
                        : null);
        if (record.state() == null) {
            reached(Situation.TX20_ID_EXPIRES);
        } else if (record.state() == TransactionState.EMPTY) {
            reachedIf(
                    before != null && before.producer().epoch() >= Short.MAX_VALUE - 1,
                    Situation.TX12_LAST_EPOCH_ENDS_BY_INIT);
            cue(Moment.EPOCH_REPLICATED, coordinator, record.id(), null);
        } else if (record.state() == TransactionState.ONGOING) {
            int known = run == null ? 0 : before.partitions().size();
            reachedIf(
                    record.newClient() && record.partitions().size() > known + 1,
                    Situation.TX16_REGISTRATIONS_SHARE_A_RECORD);
            reachedIf(
                    record.newClient() && usedByOldClients.contains(record.id()),
                    Situation.TX25_OLD_CLIENT_BECOMES_NEW);
            if (!record.newClient()) {
                usedByOldClients.add(record.id());
            }
            if (run == null) {
                cue(Moment.PARTITIONS_REPLICATED, coordinator, record.id(), null);
            }
        } else if (record.ending()) {
            BatchContent.State first = unexposedDecisions.remove(record.id());
            if (run != null) {
                decided(
                        run,
                        record,
                        first != null && first != record && first.state() == TransactionState.PREPARE_COMMIT);
                cue(Moment.DECISION_REPLICATED, coordinator, record.id(), run.owner);
            }
        } else if (run != null) {
            completed(run, epoch);
            cue(Moment.COMPLETE_REPLICATED, coordinator, record.id(), run.owner);
        }
    }

    private void decided(StateHistory.Run run, BatchContent.State record, boolean commitWasLost) {
        reachedIf(
                run.commit
                        && run.partitions.stream()
                                .map(sim.controllers().newest()::partition)
                                .anyMatch(state -> state != null && !state.hasLeader()),
                Situation.TX1_COMMIT_WITHOUT_LEADER);
        reachedIf(
                commitWasLost,
                run.commit ? Situation.TX8_LOST_DECISION_IS_REPEATED : Situation.TX8_LOST_DECISION_TIMES_OUT);
        reachedIf(record.nextId(), Situation.TX12_LAST_EPOCH_ENDS_BY_REQUEST);
        reachedIf(run.imposed && record.producer().epoch() == Short.MAX_VALUE, Situation.TX12_LAST_EPOCH_IS_ABORTED);
        reachedIf(run.commit && run.begunIn < run.decidedIn, Situation.TX21_TRANSACTION_OUTLIVES_COORDINATOR);
    }

    private void completed(StateHistory.Run run, int epoch) {
        if (epoch > run.decidedIn && !run.markedIn.isEmpty()) {
            long own = run.markedIn.stream()
                    .filter(marked -> marked == run.decidedIn)
                    .count();
            reachedIf(own == 0, Situation.TX7_SUCCESSOR_SENDS_ALL_MARKERS);
            reachedIf(own > 0 && own < run.markedIn.size(), Situation.TX7_SUCCESSOR_SENDS_SOME_MARKERS);
            reachedIf(own == run.markedIn.size(), Situation.TX7_SUCCESSOR_ONLY_COMPLETES);
            reachedIf(
                    run.markedIn.stream().anyMatch(marked -> marked > run.decidedIn && marked < epoch),
                    Situation.TX7_SUCCESSOR_FAILS_TOO);
        }
        if (run.owner != null) {
            run.owner.spans.forEach((partition, span) -> reachedIf(
                    span.marker == TransactionScan.OPEN
                            && sim.checks().history(partition).deleted(),
                    Situation.TX10_TOPIC_IS_DELETED_BEFORE_ITS_MARKER));
        }
    }

    /** @param span null if the marker has ended nothing */
    void markerExposed(TransactionScan scan, PartitionHistory.Batch marker, TransactionScan.Span span) {
        PartitionHistory.Batch first = unexposedMarkers.remove(new OfProducer(scan.history.id(), marker.producer()));
        if (span == null || span.owner.run == null) {
            return;
        }
        StateHistory.Run run = span.owner.run;
        reachedIf(scan.intact() && first != null && !first.equals(marker), Situation.TX9_LOST_MARKER_IS_WRITTEN_AGAIN);
        reachedIf(Boolean.TRUE.equals(run.commit) && span.aborted(), Situation.TX24_LEADER_ABORTS_WHAT_IS_LEFT);
        if (scan.name.topic().equals(GroupStandIn.TOPIC)) {
            reachedIf(
                    marker.epoch() > span.batches.get(0).epoch(),
                    span.committed
                            ? Situation.TX18_OFFSETS_COMMIT_AT_SUCCESSOR
                            : Situation.TX18_OFFSETS_ABORT_AT_SUCCESSOR);
            reachedIf(run.imposed, Situation.TX19_PENDING_OFFSETS_ARE_ABORTED);
        }
    }

    void indexLost(int broker) {
        indexLostAt.put(broker, sim.queue().now());
    }

    /** A broker that had the records of this transaction returns. */
    void returned(int broker, TransactionScan.Span span) {
        if (span.aborted()) {
            missed.put(broker, span);
        }
    }

    /** A reader has received an aborted transaction with the offsets [from, to). */
    void abortedListed(int broker, TransactionScan.Span span, long from, long to) {
        reachedIf(span.first() < from && to <= span.marker, Situation.TX17_ANSWER_LIES_INSIDE_ABORTED_TRANSACTION);
        reachedIf(span.endedAt < indexLostAt.getOrDefault(broker, -1L), Situation.TX17_ABORTED_LIST_AFTER_LOST_INDEX);
        reachedIf(missed.get(broker) == span, Situation.TX23_RETURNED_REPLICA_LISTS_THE_ABORT);
    }
}
