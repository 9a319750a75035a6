package io.tidemark.broker.health.charts;

import static io.tidemark.broker.health.charts.Period.QUARTER_HOUR;

import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Keeps the console's charts in memory: those of this broker, and copies of those of a few others. A console sends
 * {@link #QUESTION} to all running brokers and calls {@link #join}, so it also gets the lines of a broker that is down.
 * Thread-safe; no event loop calls it.
 */
public final class Charts {
    public static final Question<Wanted, Answer> QUESTION =
            new Question<>(QuestionId.CHARTS, Wanted.class, Answer.class);

    /** One more than send their frames, so that the charts of a broker stay when it leaves the cluster. */
    private static final int MOST_COPIES = ChartCopies.KEEPERS + 1;

    /** @param name of the topic or group; empty for the other kinds */
    public record Wanted(Kind kind, String name, Period period, long endMs) {}

    /**
     * @param first and {@code second}: the {@link ChartLines} of the broker that answers
     * @param copies the lines of other brokers, by id
     */
    public record Answer(List<Float> first, List<Float> second, Map<Integer, ChartLines> copies) {}

    private final int brokerId;
    private final Rings own = new Rings();
    /** By broker id. The broker that has been silent for longest comes first. */
    private final Map<Integer, Rings> copies = new LinkedHashMap<>();

    public Charts(int brokerId) {
        this.brokerId = brokerId;
    }

    /** Adds this broker's figures. Called once in each step of the shortest period. */
    public synchronized void add(long nowMs, Sample sample) {
        own.closeSteps(Period.THREE_HOURS, nowMs);
        own.closeSteps(Period.DAY, nowMs);
        long step = nowMs / QUARTER_HOUR.stepMs;
        // A sample that is a little late skips a step, which is no gap.
        if (own.has(QUARTER_HOUR, step - 2) && !own.has(QUARTER_HOUR, step - 1)) {
            own.put(ChartFrame.of(brokerId, QUARTER_HOUR, step - 1, sample));
        }
        own.put(ChartFrame.of(brokerId, QUARTER_HOUR, step, sample));
    }

    /** Takes a frame that another broker has sent. */
    synchronized void keep(ChartFrame frame) {
        ringsOf(frame.broker).put(frame);
    }

    /** Takes a frame from a file. Newer frames may have arrived since the start. */
    synchronized void restore(ChartFrame frame) {
        ringsOf(frame.broker).putIfNewer(frame);
    }

    private Rings ringsOf(int broker) {
        if (broker == brokerId) {
            return own;
        }
        Rings rings = Objects.requireNonNullElseGet(copies.remove(broker), Rings::new);
        copies.put(broker, rings);
        if (copies.size() > MOST_COPIES) {
            copies.remove(copies.keySet().iterator().next());
        }
        return rings;
    }

    synchronized List<ChartFrame> ownFrames() {
        return own.frames().toList();
    }

    synchronized List<ChartFrame> allFrames() {
        return Stream.concat(own.frames(), copies.values().stream().flatMap(Rings::frames))
                .toList();
    }

    public synchronized Answer answer(Wanted wanted) {
        Map<Integer, ChartLines> others = new HashMap<>();
        copies.forEach((broker, rings) -> others.put(broker, rings.lines(wanted)));
        ChartLines lines = own.lines(wanted);
        return new Answer(lines.first(), lines.second(), others);
    }

    /**
     * Returns the lines of each broker that has a point; copies fill the gaps in its own answer. Two brokers may have
     * measured a group in the step in which it moved, and only one of them keeps that point.
     */
    public static SortedMap<Integer, ChartLines> join(Kind kind, Map<Integer, Answer> answers) {
        SortedMap<Integer, ChartLines> joined = new TreeMap<>();
        answers.forEach((broker, answer) -> joined.put(broker, new ChartLines(answer.first(), answer.second())));
        for (Answer answer : answers.values()) {
            answer.copies().forEach((broker, copy) -> joined.merge(broker, copy, ChartLines::or));
        }
        if (kind == Kind.GROUP) {
            ChartLines taken = ChartLines.NONE;
            for (Map.Entry<Integer, ChartLines> ofBroker : joined.entrySet()) {
                ofBroker.setValue(ofBroker.getValue().except(taken));
                taken = taken.or(ofBroker.getValue());
            }
        }
        joined.values().removeIf(ChartLines.NONE::equals);
        return joined;
    }
}
