package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.explore.Interned;
import java.util.ArrayList;
import java.util.List;

/** A client, coordinator or leader: a deterministic state machine whose only outputs are calls and replies. */
abstract class Node {
    static final String TRANSACTIONAL_ID = "id";
    static final int TIMEOUT_MS = 60_000;

    /** No pause between retries is longer, and no timeout of a client is as short. */
    static final long PAUSE_MS = 1_000;

    /** Creates a node. Equal origins create equal nodes. */
    interface Origin {
        Node create(Interned<Call> calls);
    }

    final Address address;
    private final Interned<Call> calls;
    private List<Event> outputs;

    Node(Address address, Interned<Call> calls) {
        this.address = address;
        this.calls = calls;
    }

    final List<Event> accept(Event event) {
        outputs = new ArrayList<>(2);
        react(event);
        return outputs;
    }

    abstract void react(Event event);

    final Call call(int number) {
        return calls.get(number);
    }

    final void send(Call call) {
        outputs.add(new Event.Called(calls.of(call)));
    }

    final void reply(Event.Replied reply) {
        outputs.add(reply);
    }
}
