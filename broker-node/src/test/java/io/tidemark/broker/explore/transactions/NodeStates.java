package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.explore.Interned;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes the mutable nodes usable as values. A state machine cannot be copied, so a step creates a new node and replays
 * the events that first led to its state. Each pair of state and event is executed once.
 */
final class NodeStates {
    /** One state of one node. */
    static final class State {
        final long code;

        /** A node in this state. It gets no more events. */
        final Node node;

        private final Node.Origin origin;
        private final List<Event> history;
        private final Map<Event, Step> steps = new HashMap<>(4);

        private State(long code, Node node, Node.Origin origin, List<Event> history) {
            this.code = code;
            this.node = node;
            this.origin = origin;
            this.history = history;
        }
    }

    record Step(State next, List<Event> outputs) {}

    final Interned<Call> calls = new Interned<>();
    private final Map<Node.Origin, State> firsts = new HashMap<>();
    private final Map<Long, State> byCode = new HashMap<>();

    /** Returns the state of a new node, which has yet to get {@link Event.Started}. */
    State first(Node.Origin origin) {
        return firsts.computeIfAbsent(origin, ignored -> new State(0, origin.create(calls), origin, List.of()));
    }

    Step step(State state, Event event) {
        return state.steps.computeIfAbsent(event, ignored -> execute(state, event));
    }

    private Step execute(State state, Event event) {
        Node node = state.origin.create(calls);
        state.history.forEach(node::accept);
        List<Event> outputs = node.accept(event);
        State next = byCode.computeIfAbsent(NodeCode.of(node), code -> {
            List<Event> history = new ArrayList<>(state.history);
            history.add(event);
            return new State(code, node, state.origin, List.copyOf(history));
        });
        return new Step(next, List.copyOf(outputs));
    }

    int size() {
        return byCode.size();
    }
}
