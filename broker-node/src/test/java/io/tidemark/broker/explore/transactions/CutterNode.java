package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.core.cut.CutImages;
import io.tidemark.broker.core.cut.CutQuestion.Step;
import io.tidemark.broker.core.cut.Cutter;
import io.tidemark.broker.core.cut.Notes;
import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.explore.Interned;
import io.tidemark.model.MonoTime;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs the last attempt of a real {@link Cutter}, which goes to its end whatever the rehearsal says. Each role is a broker,
 * whose id is one higher. The hold and the release are calls. A leader takes a note in a move of its own.
 */
final class CutterNode extends Node {
    /** The log of this partition also stands for {@code __consumer_offsets}: its batches are commits of offsets. */
    static final int GROUPS = 1;

    private static final Map<List<Integer>, ClusterImage> IMAGES = new ConcurrentHashMap<>();
    private static final ClusterImage FIRST = image(List.of(0, 0, 0));

    record Launched(int number, Bounds.Flaw flaw) implements Origin {
        @Override
        public Node create(Interned<Call> calls) {
            return new CutterNode(this, calls);
        }
    }

    /** The partitions whose leaders have yet to take the note of this step. */
    final Set<Integer> awaited = new TreeSet<>();

    /** Null once the cut has been checked. */
    Cutter.Action action;

    private final Bounds.Flaw flaw;
    private final Map<Integer, Notes> notes = new TreeMap<>();
    private Cutter core;

    private CutterNode(Launched origin, Interned<Call> calls) {
        super(new Address(Address.CUTTER, origin.number()), calls);
        flaw = origin.flaw();
        core = new Cutter((long) Cutter.ATTEMPTS * origin.number(), new MonoTime(0));
        CutImages.BROKERS.forEach(broker -> notes.put(broker, Notes.NONE));
    }

    private static ClusterImage image(List<Integer> epochs) {
        return IMAGES.computeIfAbsent(epochs, ignored -> CutImages.with(epochs).get());
    }

    /** The step that the brokers take now. */
    Step step() {
        Step asked = ((Cutter.Ask) action).question().step();
        if (flaw == Bounds.Flaw.ENDS_FIRST && (asked == Step.OFFSETS || asked == Step.ENDS)) {
            return asked == Step.ENDS ? Step.OFFSETS : Step.ENDS;
        }
        return asked;
    }

    @Override
    void react(Event event) {
        if (event instanceof Event.Started) {
            follow(core.begin(FIRST, new MonoTime(TIMEOUT_MS), new WallTime(0)));
        } else if (event instanceof Event.Replied replied) {
            coordinatorAnswered(replied.answer());
        } else if (event instanceof Event.Noted noted) {
            Notes before = notes.get(noted.role() + 1);
            notes.put(
                    noted.role() + 1,
                    new Notes(
                            List.of(),
                            noted.groups() == null ? before.groups() : noted.groups(),
                            noted.end() == null ? before.ends() : List.of(noted.end()),
                            List.of(),
                            0));
            awaited.remove(noted.role());
            endStep();
        } else if (event instanceof Event.Confirmed confirmed) {
            follow(core.confirmed(flaw == Bounds.Flaw.OLD_IMAGE ? FIRST : image(confirmed.epochs()), true));
        } else {
            core = null;
            action = null;
            notes.clear();
        }
    }

    private void coordinatorAnswered(Answer answer) {
        if (answer.equals(Answer.undecided(ErrorCode.REQUEST_TIMED_OUT))) {
            notes.remove(Address.COORDINATOR + 1);
        } else if (step() == Step.RELEASE) {
            Notes.Hold hold =
                    new Notes.Hold(0, answer.coordinatorEpoch(), answer.error() == ErrorCode.NONE ? null : "not held");
            notes.put(Address.COORDINATOR + 1, new Notes(List.of(hold), Notes.Groups.NONE, List.of(), List.of(), 0));
        }
        endStep();
    }

    private void endStep() {
        if (awaited.isEmpty()) {
            follow(core.answered(notes, FIRST));
        }
    }

    private void follow(Cutter.Action next) {
        action = next;
        if (!(next instanceof Cutter.Ask ask)) {
            return;
        }
        if (step() == Step.OFFSETS) {
            awaited.add(GROUPS);
        } else if (step() == Step.ENDS) {
            awaited.addAll(List.of(0, 1));
        } else if (step() == Step.REHEARSE || !ask.brokers().contains(Address.COORDINATOR + 1)) {
            endStep();
        } else if (flaw == Bounds.Flaw.NO_HOLD) {
            coordinatorAnswered(new Answer(ErrorCode.NONE, Producer.NONE, 0));
        } else {
            send(new Call.OfCut(address, ask.question()));
        }
    }
}
