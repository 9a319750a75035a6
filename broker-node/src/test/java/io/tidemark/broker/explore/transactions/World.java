package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.core.transaction.Leaders;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.StateRecord;
import io.tidemark.broker.core.transaction.Transaction;
import io.tidemark.broker.core.transaction.TransactionState;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.organicdesign.fp.collections.PersistentHashSet;

/** One state of the exploration: the nodes, the calls on their way, the replicated logs and the remaining faults. */
final class World {
    static final long FIRST_PRODUCER_ID = 7;
    private static final List<Fault> FAULTS = List.of(Fault.values());

    final Bounds bounds;

    /** The nodes of a role are in the order of their epochs. */
    final List<NodeStates.State> nodes;

    final List<Flight> flights;

    /** By role: the number of entries that have been below a high watermark. The current leader has them. */
    final int[] replicated;

    /** True after a timeout or a restart, which are the only reasons to refuse a client. */
    boolean fenced;

    boolean unclean;

    /** True if the last move has changed something that {@link Promises#always} reads. */
    boolean visible;

    /** Receives a line for each event; null unless a trace is printed. */
    List<String> story;

    private final NodeStates states;
    private final byte[] left;
    private int faultsLeft;

    /** Creates the first state: a client has its producer id, and has begun its first transaction. */
    World(Bounds bounds, NodeStates states) {
        this.bounds = bounds;
        this.states = states;
        nodes = new ArrayList<>();
        flights = new ArrayList<>();
        replicated = new int[] {0, 0, 1};
        faultsLeft = bounds.most();
        left = new byte[FAULTS.size()];
        for (int kind = 0; kind < left.length; kind++) {
            left[kind] = bounds.each().get(kind).byteValue();
        }
        Producer producer = new Producer(FIRST_PRODUCER_ID, bounds.firstEpoch());
        Transaction empty = new Transaction(
                producer,
                Producer.NONE,
                Transaction.NO_ID,
                Node.TIMEOUT_MS,
                TransactionState.EMPTY,
                PersistentHashSet.empty(),
                -1,
                0,
                false);
        LogNode.Entry initialised = new LogNode.Entry(0, new StateRecord(0, Node.TRANSACTIONAL_ID, empty));
        Leaders.Leader first = new Leaders.Leader(1, 0);
        start(new CoordinatorNode.Elected(0, List.of(initialised), 1, List.of(first, first), 0));
        for (int partition = 0; partition < Address.PARTITIONS; partition++) {
            start(new LeaderNode.Elected(new Address(partition, 0), List.of(), 0, bounds.newClient(), bounds.flaw()));
        }
        List<Integer> plan = bounds.second() == 0 ? List.of(2) : List.of(2, bounds.second());
        start(new ClientNode.Launched(0, producer, bounds.newClient(), plan));
        for (int cut = 0; cut < bounds.cuts(); cut++) {
            start(new CutterNode.Launched(cut, bounds.flaw()));
        }
    }

    /** Creates a copy for the next move. */
    World(World before) {
        bounds = before.bounds;
        states = before.states;
        nodes = new ArrayList<>(before.nodes);
        flights = new ArrayList<>(before.flights);
        replicated = before.replicated.clone();
        left = before.left.clone();
        faultsLeft = before.faultsLeft;
        fenced = before.fenced;
        unclean = before.unclean;
        story = before.story;
    }

    /** Equal states have equal codes, whatever the order of their nodes and calls. */
    long code() {
        long code = (fenced ? 1 : 0) + (unclean ? 2 : 0) + 4L * faultsLeft;
        for (int length : replicated) {
            code = NodeCode.chain(code, length);
        }
        for (Fault fault : FAULTS) {
            code = NodeCode.chain(code, left(fault));
        }
        for (NodeStates.State state : nodes) {
            code += state.code;
        }
        for (Flight flight : flights) {
            code += flight.code();
        }
        return code;
    }

    // ---- faults ----

    private int left(Fault fault) {
        return fault.followsElection() ? left[fault.ordinal()] : Math.min(left[fault.ordinal()], faultsLeft);
    }

    boolean allows(Fault fault) {
        return left(fault) > 0;
    }

    boolean hadFault() {
        return faultsLeft < bounds.most();
    }

    void spend(Fault fault) {
        left[fault.ordinal()]--;
        faultsLeft -= fault.followsElection() ? 0 : 1;
        fenced |= fault == Fault.TIMEOUT || fault == Fault.RESTART;
        unclean |= fault == Fault.UNCLEAN;
    }

    // ---- nodes ----

    /** Returns the leader of the newest epoch. */
    LogNode current(int role) {
        int index = nodes.size() - 1;
        while (nodes.get(index).node.address.role() != role) {
            index--;
        }
        return (LogNode) nodes.get(index).node;
    }

    /** Returns the leaders of a log, the deposed ones first. */
    List<LogNode> leaders(int role) {
        List<LogNode> leaders = new ArrayList<>(2);
        for (NodeStates.State state : nodes) {
            if (state.node.address.role() == role) {
                leaders.add((LogNode) state.node);
            }
        }
        return leaders;
    }

    List<ClientNode> clients() {
        return all(ClientNode.class);
    }

    List<CutterNode> cutters() {
        return all(CutterNode.class);
    }

    private <N> List<N> all(Class<N> kind) {
        List<N> found = new ArrayList<>(2);
        for (NodeStates.State state : nodes) {
            if (kind.isInstance(state.node)) {
                found.add(kind.cast(state.node));
            }
        }
        return found;
    }

    /** Returns -1 if the node is gone. */
    private int indexOf(Address address) {
        int index = nodes.size() - 1;
        while (index >= 0 && !nodes.get(index).node.address.equals(address)) {
            index--;
        }
        return index;
    }

    void start(Node.Origin origin) {
        NodeStates.State state = states.first(origin);
        nodes.add(state);
        tell(state.node.address, new Event.Started());
    }

    void resign(Address address) {
        tell(address, new Event.Resigned());
        for (Flight flight : List.copyOf(flights)) {
            if (call(flight).sender().equals(address)) {
                abandon(flight);
            }
        }
        flights.removeIf(flight -> flight.phase() != Flight.Phase.ANSWERED && isRefused(call(flight)));
    }

    /** Removes what can have no effect any more, so that more states are equal. */
    void simplify() {
        forgetResigned();
        flights.removeIf(flight -> flight.phase() == Flight.Phase.ANSWERED && isIgnored(flight));
        boolean deposed = nodes.size() > replicated.length + clients().size() + bounds.cuts();
        if (!deposed && !allows(Fault.COORDINATOR) && !allows(Fault.LEADER)) {
            left[Fault.STALE.ordinal()] = 0;
        }
    }

    /** True for the answer to a void question, or to a marker that is no longer awaited. That never changes back. */
    private boolean isIgnored(Flight flight) {
        NodeStates.State sender = nodes.get(indexOf(call(flight).sender()));
        NodeStates.Step step = states.step(sender, new Event.Replied(flight.call(), flight.answer()));
        return step.next() == sender && step.outputs().isEmpty();
    }

    /** The log of a resigned node matters only if it can add entries to a later election. */
    private void forgetResigned() {
        for (int index = nodes.size() - 1; index >= 0; index--) {
            if (nodes.get(index).node instanceof LogNode node && node.resigned()) {
                int role = node.address.role();
                int shared = node.sharedWith(current(role));
                if (!allows(role == Address.COORDINATOR ? Fault.COORDINATOR : Fault.LEADER)
                        || shared < replicated[role]
                        || shared == node.log.size()) {
                    nodes.remove(index);
                }
            }
        }
    }

    /** Passes an event to a node, and its outputs to the network. */
    void tell(Address address, Event event) {
        int index = indexOf(address);
        NodeStates.Step step = states.step(nodes.get(index), event);
        nodes.set(index, step.next());
        visible |= address.role() == Address.CLIENT || event instanceof Event.Replicated;
        if (story != null) {
            narrate(step.next().node, event);
        }
        for (Event output : step.outputs()) {
            if (output instanceof Event.Replied replied) {
                reply(replied);
            } else if (output instanceof Event.Called called && !isRefused(states.calls.get(called.call()))) {
                flights.add(Flight.of(Flight.Phase.SENT, called.call()));
            }
        }
    }

    private void narrate(Node node, Event event) {
        Object text = event;
        if (event instanceof Event.Called called) {
            text = states.calls.get(called.call());
        } else if (event instanceof Event.Replied replied) {
            text = replied.answer().error() + " for " + states.calls.get(replied.call());
        } else if (event instanceof Event.Started && node instanceof LogNode leader) {
            text = "is elected with entries of the epochs "
                    + leader.log.stream().map(LogNode.Entry::epoch).toList();
        }
        story.add(node.address + ": " + text);
    }

    // ---- network ----

    Call call(Flight flight) {
        return states.calls.get(flight.call());
    }

    /** True for a marker to a leader that has resigned. The coordinator sends it again when it learns of the next. */
    private boolean isRefused(Call call) {
        if (call instanceof Call.WriteMarker write) {
            int index =
                    indexOf(new Address(call.receiver(), write.sent().leader().epoch()));
            return index < 0 || ((LogNode) nodes.get(index).node).resigned();
        }
        return false;
    }

    /** A client or a cutter gets its answers at once: it reacts only with calls, and these may be delayed. */
    private void reply(Event.Replied replied) {
        if (flights.remove(Flight.of(Flight.Phase.RECEIVED, replied.call()))) {
            Address sender = states.calls.get(replied.call()).sender();
            if (sender.role() >= Address.CLIENT) {
                tell(sender, replied);
            } else {
                flights.add(new Flight(Flight.Phase.ANSWERED, replied.call(), replied.answer()));
            }
        }
    }

    void deliver(Flight flight, Address receiver) {
        flights.remove(flight);
        if (flight.phase() == Flight.Phase.SENT) {
            flights.add(Flight.of(Flight.Phase.RECEIVED, flight.call()));
        }
        tell(receiver, new Event.Called(flight.call()));
    }

    void deliverAnswer(Flight flight) {
        flights.remove(flight);
        tell(call(flight).sender(), new Event.Replied(flight.call(), flight.answer()));
    }

    /** The sender stops waiting, and sees this error. */
    void lose(Flight flight, ErrorCode error) {
        abandon(flight);
        tell(call(flight).sender(), Event.Replied.with(flight.call(), error));
    }

    private void abandon(Flight flight) {
        flights.remove(flight);
        if (flight.phase() == Flight.Phase.SENT || flight.phase() == Flight.Phase.ABANDONED) {
            flights.add(Flight.of(Flight.Phase.ABANDONED, flight.call()));
        }
    }
}
