package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.core.cut.Cutter;
import io.tidemark.broker.core.transaction.CommitHold;
import io.tidemark.broker.core.transaction.Leaders;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.TransactionSettings;
import io.tidemark.broker.core.transaction.TransactionState;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Lists everything that can happen next in a {@link World}. */
final class Moves {
    /** @param due true if the move happens sooner or later; the others may never happen */
    record Move(boolean due, Consumer<World> change) {
        World from(World before) {
            World next = new World(before);
            change.accept(next);
            next.simplify();
            return next;
        }
    }

    private final World world;
    private final List<Move> moves = new ArrayList<>();

    private Moves(World world) {
        this.world = world;
    }

    static List<Move> of(World world) {
        Moves all = new Moves(world);
        world.flights.forEach(all::ofFlight);
        for (int role = 0; role <= Address.COORDINATOR; role++) {
            List<LogNode> leaders = world.leaders(role);
            for (int index = 0; index < leaders.size(); index++) {
                if (!leaders.get(index).resigned()) {
                    all.ofLeader(leaders.get(index), leaders.subList(index + 1, leaders.size()));
                }
            }
            all.elections(role, leaders);
        }
        all.ofClients();
        world.cutters().forEach(all::ofCutter);
        return all.moves;
    }

    private void due(Consumer<World> change) {
        moves.add(new Move(true, change));
    }

    private void fault(Fault fault, Consumer<World> change) {
        if (world.allows(fault)) {
            moves.add(new Move(false, next -> {
                next.spend(fault);
                change.accept(next);
            }));
        }
    }

    private void ofFlight(Flight flight) {
        Call call = world.call(flight);
        if (flight.phase() == Flight.Phase.ANSWERED) {
            due(next -> next.deliverAnswer(flight));
        } else if (flight.phase() != Flight.Phase.RECEIVED) {
            arrivals(flight, call);
        }
        if (flight.phase() != Flight.Phase.ABANDONED) {
            fault(Fault.LOSS, next -> next.lose(flight, ErrorCode.REQUEST_TIMED_OUT));
            if (call instanceof Call.Produce) {
                fault(Fault.LOSS, next -> next.lose(flight, ClientNode.EXPIRED));
            }
        }
    }

    /** A request that a node would only refuse, such as a loading coordinator, stays in the network instead. */
    private void arrivals(Flight flight, Call call) {
        boolean awaited = flight.phase() == Flight.Phase.SENT;
        if (call instanceof Call.WriteMarker write) {
            Address leader = new Address(call.receiver(), write.sent().leader().epoch());
            moves.add(new Move(awaited, next -> next.deliver(flight, leader)));
            return;
        }
        for (LogNode node : world.leaders(call.receiver())) {
            if (node.resigned() || node instanceof CoordinatorNode coordinator && !coordinator.isLoaded()) {
                continue;
            }
            if (node == world.current(call.receiver())) {
                moves.add(new Move(awaited, next -> next.deliver(flight, node.address)));
            } else {
                fault(Fault.STALE, next -> next.deliver(flight, node.address));
            }
        }
    }

    private void ofLeader(LogNode node, List<LogNode> successors) {
        replication(node, successors);
        if (node.pauses()) {
            due(next -> next.tell(node.address, new Event.Ticked(Node.PAUSE_MS)));
        }
        if (!successors.isEmpty()) {
            due(next -> next.resign(node.address));
        }
        if (node instanceof CoordinatorNode coordinator) {
            metadata(coordinator);
            timeout(coordinator);
            endOfHold(coordinator);
        } else {
            long longestMs = TransactionSettings.DEFAULTS.maxTimeoutMs();
            fault(Fault.WAIT, next -> next.tell(node.address, new Event.Ticked(longestMs)));
        }
    }

    /** A deposed leader can still learn that entries are replicated, but only those that all its successors have. */
    private void replication(LogNode node, List<LogNode> successors) {
        int role = node.address.role();
        int end = successors.stream().mapToInt(node::sharedWith).min().orElse(node.log.size());
        if (end > node.highWatermark) {
            due(next -> {
                next.replicated[role] = Math.max(next.replicated[role], end);
                next.tell(node.address, new Event.Replicated(end));
            });
        }
    }

    /** A coordinator learns of a new leader at any time, and perhaps before that of a time without one. */
    private void metadata(CoordinatorNode node) {
        for (int partition = 0; partition < Address.PARTITIONS; partition++) {
            int known = node.leaders.get(partition).epoch();
            int newest = world.current(partition).address.epoch();
            if (known < newest) {
                Event none = new Event.Learned(partition, new Leaders.Leader(-1, known));
                Event elected = new Event.Learned(partition, new Leaders.Leader(1, newest));
                fault(Fault.NO_LEADER, next -> next.tell(node.address, none));
                due(next -> next.tell(node.address, elected));
            }
        }
    }

    /** A transaction whose client has stopped is bound to time out. */
    private void timeout(CoordinatorNode node) {
        if (node.isLoaded() && node.state() == TransactionState.ONGOING) {
            Consumer<World> tick = next -> next.tell(node.address, new Event.Ticked(Node.TIMEOUT_MS));
            if (world.clients().stream().allMatch(client -> client.finished)) {
                due(tick);
            } else {
                fault(Fault.TIMEOUT, tick);
            }
        }
    }

    /**
     * The new leader has all replicated entries, and any part of the unreplicated ones of any earlier leader. So the
     * entries that one election has dropped can come back with the next.
     */
    private void elections(int role, List<LogNode> leaders) {
        LogNode current = world.current(role);
        Fault clean = role == Address.COORDINATOR ? Fault.COORDINATOR : Fault.LEADER;
        for (LogNode source : leaders) {
            int shared = source.sharedWith(current);
            if (world.allows(clean) && shared >= world.replicated[role]) {
                int shortest = source == current ? world.replicated[role] : shared + 1;
                for (int length = shortest; length <= source.log.size(); length++) {
                    List<LogNode.Entry> log = source.log.subList(0, length);
                    fault(clean, next -> elect(next, current, log));
                }
            }
        }
        if (role != Address.COORDINATOR && world.allows(Fault.UNCLEAN)) {
            for (int length = 0; length < world.replicated[role]; length++) {
                List<LogNode.Entry> log = current.log.subList(0, length);
                fault(Fault.UNCLEAN, next -> {
                    next.replicated[role] = log.size();
                    elect(next, current, log);
                    leaders.stream().filter(node -> !node.resigned()).forEach(node -> next.resign(node.address));
                });
            }
        }
    }

    /** All coordinators run on one broker, so that each can get the delayed requests of all connections (T0.10). */
    private static void elect(World next, LogNode former, List<LogNode.Entry> log) {
        Address address = new Address(former.address.role(), former.address.epoch() + 1);
        int highWatermark = next.replicated[address.role()];
        if (former instanceof CoordinatorNode coordinator) {
            long newestConnection = next.clients().stream()
                    .mapToLong(client -> client.connection)
                    .max()
                    .orElseThrow();
            next.start(new CoordinatorNode.Elected(
                    address.epoch(), log, highWatermark, coordinator.leaders, newestConnection));
        } else {
            Bounds bounds = next.bounds;
            next.start(new LeaderNode.Elected(address, log, highWatermark, bounds.newClient(), bounds.flaw()));
        }
    }

    private void ofClients() {
        for (ClientNode client : world.clients()) {
            if (client.undecided) {
                due(next -> next.tell(client.address, new Event.Decided(true)));
                due(next -> next.tell(client.address, new Event.Decided(false)));
            }
        }
        fault(
                Fault.RESTART,
                next -> next.start(new ClientNode.Launched(1, Producer.NONE, next.bounds.newClient(), List.of(1))));
    }

    /** A deposed leader may take the note any number of times: the cut itself must notice that. */
    private void ofCutter(CutterNode cutter) {
        if (cutter.action instanceof Cutter.Confirm) {
            due(next -> Cuts.finish(next, cutter.address));
        }
        for (int role : cutter.awaited) {
            for (LogNode leader : world.leaders(role)) {
                if (!leader.resigned() && (leader.reachedOwnEpoch() || world.bounds.flaw() == Bounds.Flaw.EARLY_NOTE)) {
                    due(next -> next.tell(cutter.address, Cuts.note(next, cutter, leader)));
                }
            }
        }
    }

    /** A hold that no cut will release is bound to reach its deadline. */
    private void endOfHold(CoordinatorNode node) {
        if (node.holdsCommits()) {
            Consumer<World> tick = next -> next.tell(node.address, new Event.Ticked(CommitHold.LONGEST_MS));
            if (world.hadFault() && world.cutters().stream().allMatch(cutter -> cutter.action == null)) {
                due(tick);
            } else {
                fault(Fault.HOLD, tick);
            }
        }
    }
}
