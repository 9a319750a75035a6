package io.tidemark.broker.core.share;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The admitted members of a {@link ShareLeader}, and the order in which they wait for its records. They are served one at a
 * time, so that none starves (Q5.8). An offer is the range of offsets that could be handed out next.
 */
final class WaitingLine {
    /** Up to this many members take what they ask for, as on Kafka (Q4.6). */
    private static final int FEW_MEMBERS = 4;

    private final Set<String> members = new HashSet<>();

    /** In the order of arrival, each with the offer that it has declined, or null. */
    private final Map<String, Span> waiting = new LinkedHashMap<>();

    /** The member that was called and has not answered; null if there is none. */
    private String called;

    /** The offer that is being read from the log; null if no read is under way. */
    private Span reading;

    /** The member for which the log is being read; null if there is none, or if its session has left. */
    private String reader;

    /** Adds an admitted member at the end of the line. */
    void join(String member) {
        members.add(member);
        waiting.put(member, null);
    }

    void leave(String member) {
        members.remove(member);
        passes(member);
        if (isReadFor(member)) {
            reader = null;
        }
    }

    /** Puts a member at the end of the line, unless it has a place. It takes any offer again. */
    void fetches(String member) {
        answers(member);
        waiting.put(member, null);
    }

    /** The member wants no records now. */
    void passes(String member) {
        stepsOut(member);
        answers(member);
    }

    /** The member gives up its place, but must still answer a call. */
    void stepsOut(String member) {
        waiting.remove(member);
    }

    /** True if a member waits, and neither a call nor a read is under way. */
    boolean mayCall() {
        return called == null && !isReading() && !waiting.isEmpty();
    }

    void call(String member) {
        called = member;
    }

    private void answers(String member) {
        if (member.equals(called)) {
            called = null;
        }
    }

    void beginRead(String member, Span offer) {
        reader = member;
        reading = offer;
    }

    void endRead(ShareEvent.ReadEnded outcome) {
        if (reader != null && outcome == ShareEvent.ReadEnded.DECLINED) {
            waiting.put(reader, reading);
        } else if (reader != null && outcome == ShareEvent.ReadEnded.FAILED) {
            stepsOut(reader);
        }
        reader = null;
        reading = null;
    }

    /** Every member takes any offer again. */
    void renewOffers() {
        waiting.replaceAll((member, declined) -> null);
    }

    boolean isReading() {
        return reading != null;
    }

    boolean isReadFor(String member) {
        return member.equals(reader);
    }

    boolean has(String member) {
        return members.contains(member);
    }

    boolean hasMembers() {
        return !members.isEmpty();
    }

    int waiting() {
        return waiting.size();
    }

    /** The most records for one member (Q4.6). */
    long fairShare(int locks) {
        return members.size() <= FEW_MEMBERS ? Long.MAX_VALUE : Math.max(1, locks / members.size());
    }

    /** Returns the member that has waited longest of those that can use the offer; null if there is none. */
    String first(Span offer, Predicate<String> hasRoom) {
        for (Map.Entry<String, Span> member : waiting.entrySet()) {
            if (!offer.equals(member.getValue()) && hasRoom.test(member.getKey())) {
                return member.getKey();
            }
        }
        return null;
    }
}
