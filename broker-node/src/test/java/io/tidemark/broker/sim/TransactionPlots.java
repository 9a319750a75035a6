package io.tidemark.broker.sim;

import io.tidemark.broker.sim.Application.Course;
import io.tidemark.broker.sim.Situations.Cue;
import io.tidemark.broker.sim.Situations.Moment;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;

/** Carries out each {@link Plot}. Most wait for their moment in some transaction; the exact times stay random. */
final class TransactionPlots {
    private static final long SECOND = 1_000_000;
    private static final long ABSENCE = 8 * SECOND;

    private final Simulation sim;
    private final TransactionalWork work;
    private final Chance chance;

    /** The plots that wait for their moment. Each waits only once, or they would all strike at the same time. */
    private final Set<Plot> waiting = EnumSet.noneOf(Plot.class);

    /** The number of brokers that {@link Plot#ROLL} has stopped. */
    private int rolled;

    TransactionPlots(Simulation sim, TransactionalWork work, Chance chance) {
        this.sim = sim;
        this.work = work;
        this.chance = chance;
    }

    /** Starts one plot of the profile after the other, until the faults end. */
    void next() {
        if (!work.profile().plots().isEmpty()) {
            in(chance.delay(SECOND / 5, 2 * SECOND), () -> {
                start(chance.of(work.profile().plots()));
                next();
            });
        }
    }

    void start(Plot plot) {
        sim.trace().note("plot", plot.name());
        Application any = chance.of(work.applications());
        switch (plot) {
            case NO_LEADER -> noLeader();
            case LATE_END -> sim.network().doom(ApiKeys.END_TXN, Network.Fate.LATE);
            case LATE_OFFSETS -> sim.network().doom(ApiKeys.TXN_OFFSET_COMMIT, Network.Fate.LATE);
            case LATE_BATCH -> {
                work.applications().forEach(application -> application.plan(Course.IMPATIENT));
                in(chance.delay(SECOND / 10, SECOND), () -> sim.network().doom(ApiKeys.PRODUCE, Network.Fate.LATE));
            }
            case LATE_REGISTRATION -> lateRegistration();
            case UNADDED_PARTITION -> any.plan(Course.UNADDED);
            case LATE_MARKER -> sim.network().doom(ApiKeys.WRITE_TXN_MARKERS, Network.Fate.LATE);
            case MARKER_ANSWER_LOST -> sim.network().doom(ApiKeys.WRITE_TXN_MARKERS, Network.Fate.ANSWER_LOST);
            case COORDINATOR_DIES_DECIDED -> coordinatorDiesDecided();
            case COORDINATOR_DIES_UNDECIDED ->
                at(plot, Moment.END_ARRIVES, cue -> true, cue -> {
                    diesAlone(cue.broker());
                    work.application(cue.id()).freeze(chance.oneIn(2) ? 9 * SECOND : 0);
                });
            case LEADER_DIES_WITH_MARKER ->
                at(plot, Moment.MARKER_ARRIVES, cue -> true, cue -> diesAlone(cue.broker()));
            case TOPIC_DELETED -> topicDeleted();
            case FENCING_BELOW_MIN_ISR -> fencingBelowMinIsr(any);
            case LAST_EPOCHS -> lastEpochs();
            case INIT_ANSWER_LOST -> {
                any.plan(Course.NEW_EPOCH);
                sim.network().doom(ApiKeys.INIT_PRODUCER_ID, Network.Fate.ANSWER_LOST);
                at(plot, Moment.EPOCH_REPLICATED, cue -> true, this::loseCoordinator);
            }
            case STALLED_PRODUCER -> any.plan(Course.STALL);
            case BACK_TO_BACK ->
                work.applications()
                        .forEach(application -> application.plan(chance.oneIn(3) ? Course.WIDE : Course.HURRY));
            case ABORTS -> work.applications().forEach(application -> application.plan(Course.ABORT));
            case LOST_INDEX -> lostIndex(chance.between(1, sim.profile().brokers()));
            case GROUP_COORDINATOR_STOPS -> groupCoordinatorStops();
            case VANISHING_PRODUCER -> any.plan(Course.VANISH);
            case COORDINATOR_RESTARTS -> stop(work.coordinatorOf(any.id).leader());
            case LOST_MARKER -> lostMarker();
            case RIVAL -> any.plan(Course.RIVAL);
            case ROLL -> roll();
            case ABSENT_REPLICA -> absentReplica();
        }
    }

    private void noLeader() {
        PartitionState single = work.single();
        at(Plot.NO_LEADER, Moment.END_ARRIVES, cue -> writesTo(cue, single) && cue.broker() != single.leader(), cue -> {
            // The coordinator gets the request only after the broker has stopped.
            sim.machine(cue.broker()).pause(chance.delay(SECOND / 10, SECOND / 2));
            stop(single.leader());
        });
    }

    private void lateRegistration() {
        if (chance.oneIn(2)) {
            sim.network().doom(ApiKeys.ADD_PARTITIONS_TO_TXN, Network.Fate.LATE);
            return;
        }
        // An old client aborts while its batch waits for the coordinator's yes, which the marker then overtakes.
        work.applications().forEach(application -> application.plan(Course.IMPATIENT));
        at(
                Plot.LATE_REGISTRATION,
                Moment.PARTITIONS_REPLICATED,
                cue -> !work.application(cue.id()).isNew(),
                cue -> {
                    sim.network().doom(ApiKeys.ADD_PARTITIONS_TO_TXN, Network.Fate.ANSWER_LATE);
                    sim.network().doom(ApiKeys.PRODUCE, Network.Fate.ANSWER_LOST);
                });
    }

    private void coordinatorDiesDecided() {
        at(Plot.COORDINATOR_DIES_DECIDED, Moment.END_ARRIVES, cue -> true, cue -> {
            if (chance.oneIn(2)) {
                sim.network().doom(ApiKeys.WRITE_TXN_MARKERS, Network.Fate.LOST);
            }
            then(Moment.DECISION_REPLICATED, cue, decided -> {
                in(chance.delay(0, 5_000), () -> crash(decided.broker()));
                if (chance.oneIn(2)) {
                    in(
                            SECOND / 10,
                            () -> then(
                                    Moment.MARKER_WRITTEN,
                                    cue,
                                    marked -> crash(work.coordinatorOf(cue.id()).leader())));
                }
            });
        });
    }

    /** The broker writes for a moment what no other broker receives, and dies. */
    private void diesAlone(int broker) {
        IntStream.rangeClosed(1, sim.profile().brokers())
                .forEach(other -> sim.network().cut(broker, other));
        in(chance.delay(5_000, 50_000), () -> {
            crash(broker);
            IntStream.rangeClosed(1, sim.profile().brokers())
                    .forEach(other -> sim.network().mend(broker, other));
        });
    }

    private void topicDeleted() {
        TopicState topic = sim.controllers().newest().topic(TopicChanges.NAME);
        if (topic == null) {
            sim.operator().changeTopic();
            return;
        }
        Predicate<Cue> writesThere = cue -> cue.transaction().plotted.stream()
                .anyMatch(
                        partition -> work.checks().scan(partition).name.topic().equals(TopicChanges.NAME));
        at(Plot.TOPIC_DELETED, Moment.END_ARRIVES, writesThere, cue -> {
            sim.network().doom(ApiKeys.WRITE_TXN_MARKERS, chance.oneIn(2) ? Network.Fate.LOST : Network.Fate.LATE);
            in(chance.delay(0, 20_000), sim.operator()::changeTopic);
        });
    }

    private void fencingBelowMinIsr(Application application) {
        PartitionState state = work.coordinatorOf(application.id);
        if (work.situations().isOpen(application.id) && !state.underMinIsr()) {
            state.replicas().stream().filter(broker -> broker != state.leader()).forEach(this::stop);
            application.freeze(SECOND);
            in(SECOND / 10, application::start);
        }
    }

    private void lastEpochs() {
        Predicate<Cue> nearTheEnd =
                cue -> work.checks().states().of(cue.id()).last.producer().epoch() > Short.MAX_VALUE - 3;
        for (Moment moment : List.of(Moment.EPOCH_REPLICATED, Moment.DECISION_REPLICATED)) {
            work.situations().await(moment, cue -> {
                if (!nearTheEnd.test(cue)) {
                    return false;
                }
                work.application(cue.id())
                        .plan(chance.of(List.of(Course.COMMIT, Course.STALL, Course.RIVAL, Course.NEW_EPOCH)));
                if (chance.oneIn(2)) {
                    sim.network().doom(ApiKeys.END_TXN, Network.Fate.ANSWER_LOST);
                    then(Moment.DECISION_REPLICATED, cue, this::loseCoordinator);
                }
                return true;
            });
        }
    }

    /** The coordinator stops before the producer can retry. */
    private void loseCoordinator(Cue cue) {
        work.application(cue.id()).freeze(SECOND / 2);
        stop(cue.broker());
    }

    private void lostIndex(int broker) {
        if (sim.machine(broker).up()) {
            sim.operator().crash(sim.machine(broker), Machine.Crash.PROCESS);
            sim.machine(broker).index().keepOnly(Set.of());
            work.situations().indexLost(broker);
        }
    }

    private void groupCoordinatorStops() {
        at(Plot.GROUP_COORDINATOR_STOPS, Moment.END_ARRIVES, cue -> writesTo(cue, work.offsets()), cue -> {
            sim.network().doom(ApiKeys.WRITE_TXN_MARKERS, Network.Fate.LOST);
            stop(work.offsets().leader());
        });
    }

    private void lostMarker() {
        PartitionState single = work.single();
        Machine machine = sim.machine(single.replicas().get(0));
        at(Plot.LOST_MARKER, Moment.END_ARRIVES, cue -> writesTo(cue, single) && !machine.hasCopy(), cue -> {
            in(0, () -> {
                if (!machine.hasCopy()) {
                    sim.operator().copyOrRestore(machine);
                }
            });
            if (chance.oneIn(2)) {
                work.leaveSingleAlone();
            }
            then(
                    Moment.COMPLETE_REPLICATED,
                    cue,
                    complete -> in(chance.delay(SECOND / 2, SECOND), () -> {
                        if (machine.hasCopy()) {
                            sim.operator().copyOrRestore(machine);
                        }
                    }));
        });
    }

    /** Stops the next broker once all replicas are in sync again. */
    private void roll() {
        if (!allInSync()) {
            return;
        }
        if (rolled == sim.profile().brokers()) {
            work.situations().reached(Situation.TX21_ALL_BROKERS_HAVE_RESTARTED);
        } else {
            stop(++rolled);
        }
    }

    private void absentReplica() {
        work.applications().forEach(application -> application.plan(Course.ABORT));
        PartitionState partition = sim.topic().partition(0);
        Predicate<Cue> aborts = cue -> !cue.transaction().asked && writesTo(cue, partition) && allInSync();
        at(Plot.ABSENT_REPLICA, Moment.END_ARRIVES, aborts, cue -> {
            int leader = sim.controllers().newest().partition(partition.id()).leader();
            partition.replicas().stream()
                    .filter(broker -> broker != leader && broker != cue.broker())
                    .findFirst()
                    .ifPresent(broker -> in(0, () -> {
                        sim.machine(broker).crash(Machine.Crash.PROCESS);
                        in(ABSENCE, () -> {
                            work.situations()
                                    .returned(broker, cue.transaction().spans.get(partition.id()));
                            sim.machine(broker).start();
                        });
                    }));
        });
    }

    private boolean allInSync() {
        return IntStream.rangeClosed(1, sim.profile().brokers())
                        .allMatch(broker -> sim.machine(broker).up())
                && sim.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .allMatch(
                                state -> state.isr().size() == state.replicas().size());
    }

    private static boolean writesTo(Cue cue, PartitionState partition) {
        return cue.transaction().plotted.contains(partition.id());
    }

    // ---- means ----

    private void at(Plot plot, Moment moment, Predicate<Cue> fits, Consumer<Cue> action) {
        if (waiting.add(plot)) {
            work.situations().await(moment, cue -> {
                if (!fits.test(cue)) {
                    return false;
                }
                waiting.remove(plot);
                action.accept(cue);
                return true;
            });
        }
    }

    /** Waits for a later moment of the same transactional id. */
    private void then(Moment moment, Cue before, Consumer<Cue> action) {
        work.situations().await(moment, cue -> {
            if (cue.id().equals(before.id())) {
                action.accept(cue);
            }
            return cue.id().equals(before.id());
        });
    }

    private void in(long micros, Runnable task) {
        sim.queue().after(micros, () -> {
            if (sim.faultsGoOn()) {
                task.run();
            }
        });
    }

    /** The crash is an event of its own, because the broker may be in the middle of a turn. */
    private void crash(int broker) {
        if (broker > 0) {
            in(0, () -> sim.operator().crash(sim.machine(broker), Machine.Crash.PROCESS));
        }
    }

    private void stop(int broker) {
        if (broker > 0 && sim.machine(broker).up()) {
            sim.machine(broker).process().stop();
        }
    }
}
