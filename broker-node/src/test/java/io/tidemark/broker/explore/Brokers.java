package io.tidemark.broker.explore;

import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.core.replica.FetchPosition;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.model.Check;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.IsrProposal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Numbers the states of running brokers, and remembers the result of each input in each state. {@link StateCode}
 * identifies a state; a broker in that state is made by giving a new broker the inputs that first led to it.
 */
final class Brokers {
    /** Stands for a missing state or input. */
    private static final int NONE = -1;

    /**
     * The visible part of a broker's state.
     *
     * @param counted the end of the records that count; the others wait for a sync
     * @param ask the input that the broker's next fetch is for its leader, -1 if it does not fetch
     * @param image number of the last image applied
     */
    record Face(
            int id,
            long epoch,
            boolean leads,
            boolean takesWrites,
            int leaderEpoch,
            long mark,
            int counted,
            RecordLog log,
            int image,
            int ask,
            int asked,
            String isr) {}

    /** A proposal that a broker has sent, without its text. */
    record Sent(long proposal, IsrProposal request) {}

    /**
     * The result of an input.
     *
     * @param answer the input that the answer to a fetch is for the follower, -1 if there is none
     */
    record Outcome(int broker, List<Sent> sent, int answer, Cut cut) {}

    /** The records that a step has truncated, and those of them that it has set aside. */
    record Cut(List<EpochAndOffset> truncated, List<EpochAndOffset> setAside) {}

    private final Images images;
    private final Interned<Input> inputs = new Interned<>();
    private final Map<PartitionState, Long> partitionCodes = new HashMap<>();
    private final Interned<StateCode.Code> codes = new Interned<>();
    private final List<Face> faces = new ArrayList<>();
    /** For each state: the state before it, or {@link #NONE}, and the input that led from there. */
    private final List<int[]> origins = new ArrayList<>();

    private final LongTable known = new LongTable();
    private final List<Outcome> outcomes = new ArrayList<>();

    Brokers(Images images) {
        this.images = images;
    }

    int input(Input input) {
        return inputs.of(input);
    }

    Input input(int number) {
        return inputs.get(number);
    }

    Face face(int broker) {
        return faces.get(broker);
    }

    /** Number of known states. */
    int size() {
        return faces.size();
    }

    /** Number of steps executed, without replays. */
    int steps() {
        return outcomes.size();
    }

    int start(Input.Start start) {
        return numberOf(new Broker(images, start), NONE, inputs.of(start));
    }

    /** The result of an input in a state. Throws what the core throws. */
    Outcome step(int broker, int input) {
        long key = (long) broker << 32 | input;
        int at = known.get(key);
        if (at == LongTable.ABSENT) {
            at = outcomes.size();
            outcomes.add(execute(broker, input));
            known.putIfAbsent(key, at);
        }
        return outcomes.get(at);
    }

    private Outcome execute(int number, int input) {
        Broker broker = make(number);
        Input step = inputs.get(input);
        broker.handle(step);
        List<Sent> sent = new ArrayList<>(0);
        for (Effect.SendAlter alter : broker.sent()) {
            sent.add(new Sent(alter.proposal(), silent(alter.request())));
        }
        int answer = step instanceof Input.Serve serve ? inputs.of(broker.answer(serve.position())) : NONE;
        return new Outcome(numberOf(broker, number, input), sent, answer, broker.cut());
    }

    private static IsrProposal silent(IsrProposal request) {
        return new IsrProposal(
                request.id(),
                request.leaderEpoch(),
                request.partitionEpoch(),
                request.isr(),
                request.recovering(),
                request.kind(),
                request.floor(),
                "");
    }

    private Broker make(int number) {
        List<Input> path = new ArrayList<>();
        for (int at = number; at != NONE; at = origins.get(at)[0]) {
            path.add(inputs.get(origins.get(at)[1]));
        }
        Broker broker = new Broker(images, (Input.Start) path.getLast());
        for (int i = path.size() - 2; i >= 0; i--) {
            broker.handle(path.get(i));
        }
        return broker;
    }

    private int numberOf(Broker broker, int before, int input) {
        StateCode code = new StateCode(partitionCodes);
        broker.encode(code);
        int number = codes.of(code.code());
        if (number == faces.size()) {
            faces.add(faceOf(broker));
            origins.add(new int[] {before, input});
        }
        return number;
    }

    private Face faceOf(Broker broker) {
        Replica replica = broker.replica();
        FetchPosition position = broker.position();
        int ask = position == null ? NONE : inputs.of(new Input.Serve(broker.id, broker.epoch, position, false));
        return new Face(
                broker.id,
                broker.epoch,
                replica.leads(),
                replica.takesWrites(),
                replica.state() == null ? -1 : replica.state().leaderEpoch(),
                replica.highWatermark(),
                (int) replica.logEnd(),
                broker.log(),
                broker.image(),
                ask,
                position == null ? NONE : position.leader(),
                replica.isrState());
    }

    /**
     * Makes the broker again and compares its state. The exploration relies on a state following from its inputs alone.
     */
    void verify(int number) {
        StateCode code = new StateCode(partitionCodes);
        make(number).encode(code);
        Check.that(codes.get(number).equals(code.code()), "broker state %d is not made again by its inputs", number);
    }
}
