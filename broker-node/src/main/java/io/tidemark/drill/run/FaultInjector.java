package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.PartitionView;
import io.tidemark.drill.judge.AllowedLoss;
import io.tidemark.drill.judge.Fault;
import io.tidemark.drill.judge.PartitionStateView;
import io.tidemark.drill.judge.Survival;
import io.tidemark.drill.plan.Action;
import io.tidemark.drill.plan.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;

/**
 * Carries out the steps of a drill, records which nodes they affect, and undoes all of them. Before each step it checks
 * that what the drill promised to keep would survive the step.
 */
final class FaultInjector {
    private static final int SETTLE_S = 90;

    private final DrillCluster cluster;
    private final Admins admins;
    private final NodeFinder finder;
    private final Survival survival;
    private final StopGuard guard;
    private final Conditions conditions;
    private final Consumer<String> tell;
    private final Set<Integer> down = new TreeSet<>();
    private final Set<Integer> paused = new TreeSet<>();
    private final Hindrances hindrances;
    private final SeveralDisks disks;
    private final PowerCuts power;
    private final SecurityChanges security;
    private final Set<Integer> expired = new TreeSet<>();
    private final Set<Integer> full = new TreeSet<>();
    private final Set<Integer> damaged = new TreeSet<>();
    private final Set<Integer> died = new TreeSet<>();
    private final Set<Integer> allDied = new TreeSet<>();

    private final FaultLog faults = new FaultLog();
    private Map<String, PartitionStateView> lastSeen;
    private long lastRepairMs;
    /** Nodes that were already down at the start; the drill leaves them alone. */
    private final Set<Integer> absent = new TreeSet<>();

    /**
     * Set before {@link #close} takes the lock: the thread that holds the lock checks this flag, and releases the lock
     * soon.
     */
    private volatile boolean closed;

    /** @param tell receives a line about each step */
    FaultInjector(
            DrillCluster cluster,
            Admins admins,
            Survival survival,
            StopGuard guard,
            Conditions conditions,
            Consumer<String> tell) {
        this.cluster = cluster;
        this.admins = admins;
        this.finder = new NodeFinder(cluster, admins);
        this.hindrances = new Hindrances(cluster.surroundings(), cluster.layout());
        this.security = new SecurityChanges(cluster, admins, tell);
        this.disks = new SeveralDisks(cluster, admins);
        this.power = new PowerCuts(cluster, tell);
        this.survival = survival;
        this.guard = guard;
        this.conditions = conditions;
        this.tell = tell;
        absent.addAll(cluster.nodes());
        absent.removeAll(cluster.running());
        admins.lookWhileWaiting(this::stopIfClosed);
    }

    /**
     * Carries out a step; throws DrillException if it fails or is refused.
     *
     * @return undoes the step on the nodes where no later step has; any thread may run it
     */
    Runnable run(Step step) {
        if (step.arguments().containsKey("cause")) {
            // Kafka explains nothing, and a cluster that keeps running has the slow requests of other clients too.
            tell.accept(
                    cluster.isOwn() && !cluster.isKafka()
                            ? conditions.awaitExplanation(step)
                            : "left out: " + step.words());
            return () -> {};
        } else if (step.action() == Action.AWAIT) {
            tell.accept(step.words());
            disks.condition(step.argument("until"))
                    .or(() -> step.argument("until").equals("handed-over")
                            ? Optional.of(finder::isLedFromSite)
                            : Optional.empty())
                    .ifPresentOrElse(holds -> conditions.await(step, holds), () -> conditions.await(step));
            tell.accept("the condition " + step.argument("until") + " holds");
            return () -> {};
        }
        Set<Integer> affected = doNow(step);
        return () -> step.action().remedy().ifPresent(remedy -> undo(remedy, affected, step.line()));
    }

    private synchronized void undo(Action remedy, Set<Integer> affected, int line) {
        if (!affected.isEmpty()) {
            doNow(new Step(0, remedy, ids(new TreeSet<>(affected)), "", Map.of(), line));
        }
    }

    /** Returns a view of the nodes on which the step is in effect. */
    private synchronized Set<Integer> doNow(Step step) {
        stopIfClosed();
        Set<Integer> nodes = step.node().isEmpty() ? targetsWithout(step) : finder.find(step);
        check(step, nodes);
        stopIfClosed();
        conditions.remember(step);
        if (step.harms() && leavesNobody(nodes)) {
            // After this step no broker can answer, and a later step may need the state of the partitions.
            partitions();
        }
        String words = step.words() + (step.node().matches("[0-9, ]*") ? "" : " (" + ids(nodes) + ")");
        tell.accept(words);
        boolean isFault = !step.action().undoes() && !step.action().prepares();
        Set<Integer> affected =
                isFault ? faults.begin(step.action(), nodes, hindrances.peers(step), about(step), words) : Set.of();
        try {
            act(step, nodes);
            return affected;
        } finally {
            if (isFault && !step.action().lasts()) {
                faults.endLast();
            }
        }
    }

    /** Releases the lock for a moment: a step may be waiting for the end of a timed fault. */
    private void letFaultsEnd() {
        try {
            wait(100);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DrillException("interrupted", e);
        }
        stopIfClosed();
    }

    private void stopIfClosed() {
        if (closed) {
            throw new DrillException("the drill was interrupted");
        }
    }

    private void check(Step step, Set<Integer> nodes) {
        Action action = step.action();
        boolean onDisk = action.destroys() || action == Action.FILL_DISK || action == Action.ROT;
        if (onDisk && !cluster.isOwn()) {
            throw new DrillException(action.key() + " is refused: the cluster's disks do not belong to this drill");
        }
        if (action.destroys() && !down.containsAll(nodes)) {
            throw new DrillException(action.key() + " is refused: this drill has not stopped " + ids(nodes));
        }
        boolean needsSmallDisk = action == Action.FILL_DISK || action == Action.FREE_DISK;
        if (needsSmallDisk && !nodes.stream().map(cluster::directory).allMatch(Disks::isSmall)) {
            throw new DrillException(action.key() + " is refused: " + ids(nodes) + " has no small disk of its own");
        }
        if (Step.isFromBrokers(step.arguments()) && nodes.stream().anyMatch(cluster.controllers()::contains)) {
            throw new DrillException(step.words() + " is refused: " + ids(nodes)
                    + " includes controllers, which have no cable to the brokers");
        }
        noteDied();
        survival.refusal(step, nodes, gone(), damaged, this::partitions).ifPresent(reason -> {
            throw new DrillException(step.words() + " is refused: " + reason);
        });
        if (step.harms() && action != Action.ROLL) {
            guard.await(step, nodes, this::gone, this::letFaultsEnd);
        }
    }

    private boolean leavesNobody(Set<Integer> nodes) {
        Set<Integer> left = cluster.brokers();
        left.removeAll(down);
        left.removeAll(nodes);
        return left.isEmpty();
    }

    /**
     * Returns all partitions of the cluster; null if their state is unknown. If the drill has stopped all brokers, none
     * can answer, and nothing changes except that the leaders are gone, so the last known state is returned.
     */
    private Map<String, PartitionStateView> partitions() {
        boolean answers = !down.containsAll(cluster.brokers());
        try {
            Map<String, PartitionStateView> partitions = new TreeMap<>();
            (answers ? admins.insistOnLook(List.of()) : admins.look(List.of()))
                    .forEach((partition, view) -> partitions.put(partition.toString(), state(view)));
            lastSeen = partitions;
            return partitions;
        } catch (DrillException e) {
            return answers ? null : lastSeen;
        }
    }

    static PartitionStateView state(PartitionView view) {
        return new PartitionStateView(
                view.leader(), view.leaderEpoch().orElse(-1), view.replicas(), view.isr(), view.elr());
    }

    private Set<Integer> gone() {
        Set<Integer> gone = new TreeSet<>(down);
        gone.addAll(paused);
        gone.addAll(hindrances.useless());
        gone.addAll(full);
        gone.addAll(disks.broken());
        gone.addAll(expired);
        gone.addAll(died);
        return gone;
    }

    private void act(Step step, Set<Integer> nodes) {
        if (!step.node().isEmpty() && step.action() != Action.NOTE) {
            // No action may meet the stopped process or the dead disks of a node without power.
            power.restore(nodes);
        }
        switch (step.action()) {
            case KILL -> end(nodes, "KILL");
            case STOP -> end(nodes, "TERM");
            case CUT_POWER -> {
                cluster.running().stream().filter(nodes::contains).forEach(down::add);
                power.cut(nodes, step.number("may-lose"));
                noLongerPaused(nodes);
            }
            case PAUSE -> {
                Set<Integer> running = running(nodes);
                paused.addAll(running);
                cluster.signal(running, "STOP");
            }
            case RESUME -> resume(nodes);
            case START -> start(nodes);
            case RESTART -> {
                end(nodes, "KILL");
                start(nodes);
            }
            case ROLL ->
                nodes.forEach(node -> {
                    guard.await(step, Set.of(node), this::gone, this::letFaultsEnd);
                    stopIfClosed();
                    end(Set.of(node), "TERM");
                    start(Set.of(node));
                    conditions.awaitFullIsr(SETTLE_S, this::letFaultsEnd);
                });
            case WIPE -> {
                damaged.addAll(nodes);
                cluster.wipe(nodes);
            }
            case DELETE_FILE -> nodes.forEach(node -> damage(node, step.argument("file"), false));
            case CORRUPT_FILE -> nodes.forEach(node -> damage(node, step.argument("file"), true));
            case ROT -> {
                TopicPartition partition = partition(step.argument("partition"));
                conditions
                        .rot()
                        .spread(
                                nodes.stream()
                                        .map(node -> cluster.directoryWith(node, partition))
                                        .toList(),
                                partition);
            }
            case FILL_DISK -> {
                full.addAll(nodes);
                nodes.forEach(node -> cluster.directories(node).forEach(Disks::fill));
            }
            case FREE_DISK -> free(nodes);
            case FAIL_DISK, HANG_DISK, FREEZE_DISK, CROWD_DISK, MOVE_LOGS ->
                nodes.forEach(node -> disks.act(step, node));
            case RETURN_DISK -> nodes.forEach(this::returnDisks);
            case UNPLUG, CUT, IMPAIR, SLOW_DISK, JUMP_CLOCK -> hindrances.hinder(step, nodes);
            case PLUG, RESTORE_DISK, RESTORE_CLOCK -> unhinder(step.action(), nodes);
            case EXPIRE_CERTIFICATE -> {
                // Open connections keep the certificate with which they began, so the node must start with this one.
                end(nodes, "TERM");
                expired.addAll(nodes);
                security.shorten(nodes);
                start(nodes);
            }
            case RENEW_CERTIFICATE -> renew(nodes);
            case ACTIVATE -> nodes.forEach(cluster::activate);
            case ROTATE_CERTIFICATES -> security.keepRotating();
            case CHANGE_ACLS -> security.keepChangingAcls(step.argument("topic"));
            case JOIN -> {
                start(nodes);
                absent.removeAll(nodes);
            }
            case BALLAST -> new Tending(cluster, admins).ballast(step);
            case BALANCE -> tell.accept(new Tending(cluster, admins).balance(this::letFaultsEnd));
            case DELETE_TOPIC -> admins.delete(List.of(step.argument("topic")));
            case RESTORE_TOPIC -> new Tending(cluster, admins).restore(step.argument("topic"));
            case CONFIGURE -> admins.configure(step.argument("topic"), settings(step.argument("set")));
            case REASSIGN -> admins.reassign(partition(step.argument("partition")), replicas(step));
            case ELECT ->
                admins.elect(
                        partition(step.argument("partition")),
                        step.argument("type").equals("unclean") ? ElectionType.UNCLEAN : ElectionType.PREFERRED);
            // The nodes already have their name.
            case NOTE -> {}
            case AWAIT,
                    KILL_APP,
                    STOP_APP,
                    START_APP,
                    RESTART_APP,
                    PAUSE_APP,
                    RESUME_APP,
                    RUN,
                    BACK_UP,
                    KILL_BACKUP,
                    REPLACE_BALLAST,
                    START_MIRROR,
                    VERIFY_MIRROR,
                    CUT_LINK,
                    SWITCH,
                    KILL_SOURCE,
                    FORCE_SWITCH,
                    REJOIN,
                    FAIL_STORE,
                    HANG_STORE,
                    HOLD_UPLOAD,
                    RETURN_STORE,
                    READ_COLD,
                    HOLD_TRANSACTION,
                    COMMIT_TRANSACTION,
                    ABORT_TRANSACTION,
                    CRASH_PROCESSOR,
                    FILL_TABLE,
                    ERASE_TABLE,
                    READ_TABLE -> throw new IllegalStateException(step.words() + " does not act on the cluster");
        }
    }

    /** Returns those of the nodes that have a process; throws DrillException if none has. */
    private Set<Integer> running(Set<Integer> nodes) {
        Set<Integer> running = new TreeSet<>(nodes);
        running.retainAll(cluster.running());
        if (running.isEmpty()) {
            throw new DrillException(
                    nodes.size() == 1
                            ? "node " + ids(nodes) + " is not running"
                            : "none of " + ids(nodes) + " is running");
        }
        return running;
    }

    /** Stops those of the nodes that run, and waits until their processes have ended. */
    private void end(Set<Integer> targets, String signal) {
        Set<Integer> nodes = running(targets);
        down.addAll(nodes);
        cluster.signal(nodes, signal);
        if (!signal.equals("KILL")) {
            // A paused process handles SIGTERM only after SIGCONT.
            Set<Integer> still = new TreeSet<>(nodes);
            still.retainAll(paused);
            still.retainAll(cluster.running());
            cluster.signal(still, "CONT");
        }
        noLongerPaused(nodes);
        cluster.awaitGone(nodes);
        tell.accept("the process has ended: " + ids(nodes));
    }

    private void noLongerPaused(Set<Integer> nodes) {
        paused.removeAll(nodes);
        faults.over(nodes, Action.PAUSE);
    }

    private void start(Set<Integer> nodes) {
        if (nodes.isEmpty()) {
            return;
        }
        lastRepairMs = System.currentTimeMillis();
        try {
            cluster.start(nodes);
            tell.accept("ready: " + ids(nodes));
        } finally {
            Set<Integer> up = new TreeSet<>(nodes);
            up.retainAll(cluster.running());
            down.removeAll(up);
            damaged.removeAll(up);
            died.removeAll(up);
            faults.over(up, Action.KILL, Action.STOP, Action.CUT_POWER, Action.RESTART, Action.WIPE);
        }
    }

    private void resume(Set<Integer> nodes) {
        if (nodes.isEmpty()) {
            return;
        }
        lastRepairMs = System.currentTimeMillis();
        cluster.signal(nodes, "CONT");
        noLongerPaused(nodes);
    }

    private void free(Set<Integer> nodes) {
        if (nodes.isEmpty()) {
            return;
        }
        lastRepairMs = System.currentTimeMillis();
        nodes.forEach(node -> cluster.directories(node).forEach(Disks::free));
        full.removeAll(nodes);
        faults.over(nodes, Action.FILL_DISK);
    }

    private void returnDisks(int node) {
        lastRepairMs = System.currentTimeMillis();
        disks.bringBack(node);
        faults.over(Set.of(node), Action.FAIL_DISK, Action.HANG_DISK, Action.FREEZE_DISK);
    }

    private void renew(Set<Integer> nodes) {
        lastRepairMs = System.currentTimeMillis();
        cluster.rotateCertificates(nodes);
        expired.removeAll(nodes);
        faults.over(nodes, Action.EXPIRE_CERTIFICATE);
    }

    /** Removes network, disk or clock faults of running nodes. Correcting a clock does not count as a repair. */
    private void unhinder(Action action, Set<Integer> nodes) {
        if (nodes.isEmpty()) {
            return;
        }
        if (action != Action.RESTORE_CLOCK) {
            lastRepairMs = System.currentTimeMillis();
        }
        hindrances.end(action, nodes);
        faults.over(nodes, Hindrances.endedKinds(action));
    }

    private void damage(int node, String file, boolean overwrite) {
        Path path = cluster.directory(node).resolve(file);
        if (!Files.isRegularFile(path)) {
            throw new DrillException("node " + node + " has no file " + file);
        }
        damaged.add(node);
        Disks.damage(path, overwrite);
    }

    /**
     * Prevents any further step and undoes everything, for a drill that is interrupted. Throws as {@link #heal} does.
     */
    void close() {
        closed = true;
        heal();
    }

    boolean isClosed() {
        return closed;
    }

    /**
     * Undoes everything that is still in effect, and returns when all nodes are ready. A failure does not keep the rest
     * from being undone; the DrillException in the end lists all failures.
     */
    synchronized void heal() {
        List<String> failures = new ArrayList<>();
        attempt(failures, this::noteDied);
        boolean anything = !gone().isEmpty();
        attempt(failures, () -> power.restore(Set.copyOf(cluster.nodes())));
        for (Action action : List.of(Action.PLUG, Action.RESTORE_DISK, Action.RESTORE_CLOCK)) {
            Set<Integer> hindered = hindrances.endedBy(action);
            anything = anything || !hindered.isEmpty();
            hindered.forEach(node -> attempt(failures, () -> unhinder(action, Set.of(node))));
        }
        new TreeSet<>(full).forEach(node -> attempt(failures, () -> free(Set.of(node))));
        new TreeSet<>(paused).forEach(node -> attempt(failures, () -> resume(Set.of(node))));
        disks.broken().forEach(node -> attempt(failures, () -> returnDisks(node)));
        attempt(failures, security::finish);
        new TreeSet<>(expired).forEach(node -> attempt(failures, () -> renew(Set.of(node))));
        Set<Integer> stopped = new TreeSet<>(down);
        stopped.addAll(died);
        if (anything) {
            tell.accept("heal" + (stopped.isEmpty() ? "" : ", start " + ids(stopped)));
        }
        // A node that is still shutting down would count as started, and then be gone.
        down.forEach(node -> attempt(failures, () -> cluster.awaitGone(Set.of(node))));
        attempt(failures, () -> start(stopped));
        if (!failures.isEmpty()) {
            throw new DrillException("the clean-up failed in part: " + String.join("; ", failures));
        }
    }

    private static void attempt(List<String> failures, Runnable repair) {
        try {
            repair.run();
        } catch (RuntimeException e) {
            failures.add(String.valueOf(e.getMessage()));
        }
    }

    /** Records nodes whose process ended although the drill did not stop it. */
    private void noteDied() {
        Set<Integer> running = cluster.running();
        for (int node : cluster.nodes()) {
            if (!down.contains(node) && !absent.contains(node) && !running.contains(node) && died.add(node)) {
                tell.accept("the process of node " + node + " ended without being told to");
                allDied.add(node);
                noLongerPaused(Set.of(node));
            }
        }
    }

    /** Returns all nodes that ended by themselves at any time; checks again now. */
    Set<Integer> died() {
        noteDied();
        return new TreeSet<>(allDied);
    }

    /** Notes that the wiped brokers have all their replicas again. Until then, the copying can make them slow followers. */
    void refilled() {
        faults.prolong(Action.WIPE);
    }

    /** Returns all faults so far, in order. */
    List<Fault> faults() {
        return faults.all();
    }

    AllowedLoss allowedLoss() {
        return power.allowedLoss();
    }

    /** Returns when the last repair began, wall clock in ms; 0 if there was none. */
    long lastRepairMs() {
        return lastRepairMs;
    }

    private Set<Integer> targetsWithout(Step step) {
        return step.action() == Action.REASSIGN ? new TreeSet<>(replicas(step)) : Set.of();
    }

    private static String about(Step step) {
        return step.arguments().getOrDefault("partition", step.arguments().getOrDefault("topic", ""));
    }

    private static List<Integer> replicas(Step step) {
        return Arrays.stream(step.argument("to").split(","))
                .map(Integer::valueOf)
                .toList();
    }

    private static Map<String, String> settings(String text) {
        return Arrays.stream(text.split(Step.SETTINGS_DELIMITER))
                .map(entry -> entry.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    static TopicPartition partition(String name) {
        int dash = name.lastIndexOf('-');
        return new TopicPartition(name.substring(0, dash), Integer.parseInt(name.substring(dash + 1)));
    }

    private static String ids(Set<Integer> nodes) {
        return nodes.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
