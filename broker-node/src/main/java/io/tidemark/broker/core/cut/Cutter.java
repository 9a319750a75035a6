package io.tidemark.broker.core.cut;

import io.tidemark.broker.core.cut.CutQuestion.Step;
import io.tidemark.model.Cut;
import io.tidemark.model.MonoTime;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Leads all brokers through the steps of one cut (W4), and repeats them until the cut is atomic (W5). Each method
 * returns the next action, whose outcome the caller passes to the next method.
 *
 * <pre>
 *   begin --&gt; REHEARSE --&gt; HOLD --&gt; OFFSETS --&gt; ENDS --&gt; RELEASE --&gt; Confirm --&gt; Done
 *     ^          | would fail                                            | has failed
 *     +- Pause &lt;-+-------------------------------------------------------+
 * </pre>
 *
 * <p>The last attempt goes to the end whatever happens. A broker that misses a step is not asked again in that attempt,
 * since it might take its steps out of order. Its hold ends by itself.
 */
public final class Cutter {
    public static final int ATTEMPTS = 5;

    /** An attempt that begins later is the last, because the tool's request has a timeout. */
    private static final long LAST_ATTEMPT_AFTER_MS = 10_000;

    private static final long FIRST_PAUSE_MS = 250;

    /**
     * The steps of an attempt. The offsets of groups come before the high watermarks, so that the cut has all records
     * that a group has read, and all output that it has written for them.
     */
    private static final List<Step> ORDER = List.of(Step.REHEARSE, Step.HOLD, Step.OFFSETS, Step.ENDS, Step.RELEASE);

    /** The next thing for the caller to do. */
    public sealed interface Action {}

    /** Ask these brokers, and pass the answers that come in time to {@link #answered}. */
    public record Ask(List<Integer> brokers, CutQuestion question) implements Action {}

    /** Pass an image to {@link #confirmed} that has all changes which the controllers have committed by now. */
    public record Confirm() implements Action {}

    /** Call {@link #begin} after that time. */
    public record Pause(long ms) implements Action {}

    public record Done(Cut cut) implements Action {}

    private final long firstId;
    private final MonoTime started;
    private int attempts;
    private boolean lastAttempt;
    private long beganWallMs;
    private long heldMs;
    private Step step;

    /** The answers to RELEASE, by broker. */
    private Map<Integer, Notes> notes = Map.of();

    /** @param firstId a random number, from which the attempts count their ids */
    public Cutter(long firstId, MonoTime now) {
        this.firstId = firstId;
        this.started = now;
    }

    /** Begins an attempt. */
    public Action begin(ClusterImage image, MonoTime now, WallTime wall) {
        attempts++;
        lastAttempt = attempts == ATTEMPTS || now.ms() - started.ms() >= LAST_ATTEMPT_AFTER_MS;
        beganWallMs = wall.ms();
        return ask(
                Step.REHEARSE,
                image.brokers().keySet().stream().filter(id -> !image.broker(id).fenced()));
    }

    /** @param image the newest that this broker has */
    public Action answered(Map<Integer, Notes> answers, ClusterImage image) {
        if (step == Step.RELEASE) {
            notes = answers;
            answers.values().forEach(one -> heldMs = Math.max(heldMs, one.heldMs()));
            return new Confirm();
        }
        if (step == Step.REHEARSE && !lastAttempt && !new CutVerdict(answers, image, true).atomic()) {
            return pause();
        }
        return ask(ORDER.get(ORDER.indexOf(step) + 1), answers.keySet().stream());
    }

    /** @param current false if the controllers have not answered, so that the image may be outdated */
    public Action confirmed(ClusterImage image, boolean current) {
        CutVerdict verdict = new CutVerdict(notes, image, current);
        return verdict.atomic() || lastAttempt ? new Done(verdict.cut(beganWallMs, heldMs, attempts)) : pause();
    }

    private Action ask(Step next, Stream<Integer> brokers) {
        step = next;
        return new Ask(brokers.sorted().toList(), new CutQuestion(firstId + attempts, next));
    }

    private Action pause() {
        return new Pause(FIRST_PAUSE_MS << (attempts - 1));
    }
}
