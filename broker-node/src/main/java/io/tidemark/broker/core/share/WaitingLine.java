package io.tidemark.broker.core.share;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The members that fetch a share partition, and the order in which they wait for its records. They are served one at a
 * time, so that none starves (Q5.8). An offer is the range of offsets that could be handed out next.
 */
public final class WaitingLine {
    /** Up to this many members take what they ask for, as on Kafka (Q4.6). */
    private static final int FEW_MEMBERS = 4;

    private final Set<String> members = new HashSet<>();

    /** In the order of arrival, each with the offer that it has declined, or null. */
    private final Map<String, Span> waiting = new LinkedHashMap<>();

    public void join(String member) {
        members.add(member);
    }

    public void leave(String member) {
        members.remove(member);
        waiting.remove(member);
    }

    public boolean has(String member) {
        return members.contains(member);
    }

    /**
     * Puts a member at the end of the line, unless it has a place.
     *
     * @param declined an offer that is too small for the member; null if it takes any
     */
    public void waits(String member, Span declined) {
        if (has(member)) {
            waiting.put(member, declined);
        }
    }

    /** The member has got records, or wants none now. */
    public void stepsOut(String member) {
        waiting.remove(member);
    }

    public int waiting() {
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
