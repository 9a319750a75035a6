package io.tidemark.broker.core.share;

import static io.tidemark.broker.core.share.QueueJudge.require;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Follows the members of one simulated {@link ShareLeader} by its events and effects. It checks that only a fresh load
 * of the same state epoch admits a session (Q3.9), that members are served one at a time and in order (Q5.8), that none
 * starves (Q7.6), and that none is forgotten (Q7.7).
 */
final class LineJudge {
    /** One session of a member. */
    private static final class Session {
        /** The number of loads that had begun when it joined. */
        private int loadsBefore;

        private boolean admitted;
        private Span declined;

        /** The sessions that were served while this one waited without records; null if it does not wait so. */
        private Set<Session> overtakers;
    }

    private final ShareLeader core;
    private final ShareLimits limits;
    private final Map<String, Session> sessions = new HashMap<>();
    private final Set<String> line = new LinkedHashSet<>();
    private int loads;
    private boolean loading;

    /** True from a load that has found no state until the next fetch. */
    private boolean stateless;

    private Integer firstStateEpoch;
    private String called;

    // The read under way: its member, that member's session at the time, and the offer. All are null without a read.
    private String reader;
    private Session readerSession;
    private Span reading;

    LineJudge(ShareLeader core, ShareLimits limits) {
        this.core = core;
        this.limits = limits;
    }

    boolean hasJoined(String member) {
        return sessions.containsKey(member);
    }

    void check(ShareEvent event, List<ShareEffect> effects) {
        note(event);
        effects.forEach(effect -> checkEffect(event, effect));
        if (event instanceof ShareEvent.Proceed proceed) {
            require(!core.isRetired() || sessions.isEmpty(), "Q7.7: members are dismissed without a cause");
            require(
                    called != null || reader != null || next(proceed.visibleEnd()) == null,
                    "Q7.7: a member waits beside free records");
            require(
                    loading
                            || stateless
                            || core.nextDeadlineMs() < Long.MAX_VALUE
                            || sessions.values().stream().allMatch(session -> session.admitted),
                    "Q7.7: a member waits for a load that never comes");
        }
    }

    private void note(ShareEvent event) {
        if (event instanceof ShareEvent.Joined joined) {
            passes(joined.member());
            Session session = new Session();
            session.loadsBefore = loads;
            sessions.put(joined.member(), session);
        } else if (event instanceof ShareEvent.Left left) {
            passes(left.member());
            sessions.remove(left.member());
        } else if (event instanceof ShareEvent.Pass pass) {
            passes(pass.member());
        } else if (event instanceof ShareEvent.Fetch fetch) {
            stateless = false;
            fetches(fetch.member());
        } else if (event instanceof ShareEvent.ReadEnded outcome) {
            readEnded(outcome);
        } else if (event instanceof ShareEvent.Loaded loaded) {
            loading = false;
            firstStateEpoch = Objects.requireNonNullElse(firstStateEpoch, loaded.stateEpoch());
            require(
                    core.isRetired() || firstStateEpoch == loaded.stateEpoch(),
                    "Q3.9: a stale state epoch stays in use");
        } else if (event instanceof ShareEvent.LoadFailed failure) {
            loading = false;
            stateless = failure == ShareEvent.LoadFailed.NO_STATE;
        }
    }

    private void checkEffect(ShareEvent event, ShareEffect effect) {
        if (effect instanceof ShareEffect.Load) {
            require(!loading, "Q3.9: two loads are under way");
            loading = true;
            loads++;
        } else if (effect instanceof ShareEffect.Admitted admitted) {
            Session session = sessions.get(admitted.member());
            require(
                    session != null && !session.admitted && session.loadsBefore < loads,
                    "Q3.9: a session is admitted without a load of its own");
            session.admitted = true;
            fetches(admitted.member());
        } else if (effect instanceof ShareEffect.Call call && event instanceof ShareEvent.Proceed proceed) {
            require(called == null, "Q5.8: two calls are under way");
            checkTurn(call.member(), proceed.visibleEnd());
            called = call.member();
        } else if (effect instanceof ShareEffect.Read read && event instanceof ShareEvent.Fetch fetch) {
            checkTurn(fetch.member(), fetch.visibleEnd());
            reader = fetch.member();
            readerSession = sessions.get(reader);
            reading = read.offer();
        } else if (effect instanceof ShareEffect.Acquired acquired
                && !acquired.ranges().isEmpty()) {
            require(sessions.get(reader) == readerSession, "Q7.7: a session gets records after it has left");
            stepsOut(reader);
            sessions.values()
                    .forEach(other -> require(
                            other.overtakers == null || other.overtakers.add(readerSession), "Q7.6: a member starves"));
        }
    }

    private void checkTurn(String member, long visibleEnd) {
        require(reader == null, "Q5.8: a turn begins during a read");
        require(member.equals(next(visibleEnd)), "Q5.8: a member is served out of turn");
    }

    /** Returns the member whose turn it is, or null. */
    private String next(long visibleEnd) {
        Span offer = core.isLoaded() ? core.records().offer(visibleEnd) : null;
        return line.stream()
                .filter(member -> offer != null && !offer.equals(sessions.get(member).declined) && hasRoom(member))
                .findFirst()
                .orElse(null);
    }

    private boolean hasRoom(String member) {
        return holdsNothing(member)
                ? core.records().count(RecordState.HELD) < limits.locks()
                : core.records().room(member, limits) > 0;
    }

    private boolean holdsNothing(String member) {
        return core.records().runs().stream().noneMatch(run -> run.isHeldBy(member));
    }

    private void fetches(String member) {
        Session session = sessions.get(member);
        called = member.equals(called) ? null : called;
        if (session.admitted) {
            line.add(member);
            session.declined = null;
            if (session.overtakers == null && holdsNothing(member)) {
                session.overtakers = new HashSet<>();
            }
        }
    }

    private void passes(String member) {
        called = member.equals(called) ? null : called;
        stepsOut(member);
    }

    private void stepsOut(String member) {
        if (line.remove(member)) {
            sessions.get(member).overtakers = null;
        }
    }

    private void readEnded(ShareEvent.ReadEnded outcome) {
        boolean present = sessions.get(reader) == readerSession;
        if (present && outcome == ShareEvent.ReadEnded.DECLINED) {
            line.add(reader);
            readerSession.declined = reading;
            readerSession.overtakers = null;
        } else if (present && outcome == ShareEvent.ReadEnded.FAILED) {
            stepsOut(reader);
        }
        reader = null;
        readerSession = null;
        reading = null;
    }
}
