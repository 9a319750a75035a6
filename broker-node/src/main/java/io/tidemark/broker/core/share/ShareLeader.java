package io.tidemark.broker.core.share;

import io.tidemark.model.MonoTime;
import java.util.ArrayList;
import java.util.List;

/**
 * The state machine of one share partition on its leader, without I/O or a clock. It decides which members are admitted
 * ({@link MemberAdmission}) and whose turn it is ({@link WaitingLine}), and leaves the records to a
 * {@link SharedPartition}. {@code ShareHost} passes each event to {@link #step}, carries out the effects, and then
 * passes {@link ShareEvent.Proceed}. A member goes through these states, and may leave in each:
 *
 * <pre>
 *   joined   --a load succeeds that began after it joined--------------&gt; waiting
 *   waiting  --it is the first that can use the available records------&gt; called
 *   waiting, called, idle  --it fetches--------------------------------&gt; reading if it is its turn, else waiting
 *   waiting, called        --it passes---------------------------------&gt; idle
 *   reading  --it gets records or an error-----------------------------&gt; idle
 *   reading  --it gets nothing-----------------------------------------&gt; waiting, in its old place
 * </pre>
 *
 * The share partition retires when it is fenced, when a load shows that the group's offsets were replaced, or when it
 * has no member, all is stored and no pause runs. Not thread-safe.
 */
public final class ShareLeader {
    private final MemberAdmission admission = new MemberAdmission();
    private final WaitingLine line = new WaitingLine();

    /** Null until the first load. */
    private SharedPartition records;

    private int stateEpoch;

    /** The start offset that was known to be stored when the latest load began. */
    private long startBeforeLoad;

    /** True if the first load must end although there is no member (Q6.7). */
    private boolean seeksLetters;

    private boolean retired;

    public List<ShareEffect> step(MonoTime now, ShareLimits limits, ShareEvent event) {
        if (retired) {
            return List.of();
        } else if (event instanceof ShareEvent.Proceed proceed) {
            return isNeeded() ? proceed(now, limits, proceed.visibleEnd()) : retire(now, limits);
        } else if (event instanceof ShareEvent.Fetch fetch) {
            return fetch(limits, fetch);
        } else if (event instanceof ShareEvent.Loaded loaded) {
            return isUsable(loaded) ? loaded(now, limits, loaded) : retire(now, limits);
        } else if (event instanceof ShareEvent.LoadFailed failure) {
            return isLoaded() && failure != ShareEvent.LoadFailed.UNAVAILABLE
                    ? retire(now, limits)
                    : loadFailed(now, failure);
        } else if (event instanceof ShareEvent.Ended) {
            return retire(now, limits);
        } else if (event instanceof ShareEvent.Joined joined) {
            leave(joined.member());
            admission.join(joined.member());
        } else if (event instanceof ShareEvent.Left left) {
            leave(left.member());
        } else if (event instanceof ShareEvent.Pass pass) {
            line.passes(pass.member());
        } else if (event instanceof ShareEvent.ReadEnded outcome) {
            line.endRead(outcome);
            if (outcome != ShareEvent.ReadEnded.DONE) {
                records.readInVain();
            }
        } else if (event instanceof ShareEvent.RecordsLoaded) {
            line.renewOffers();
        } else if (isLoaded()) {
            return stepRecords(now, limits, event);
        } else if (event instanceof ShareEvent.LettersSought) {
            seeksLetters = true;
            admission.wantLoad();
        }
        return List.of();
    }

    private List<ShareEffect> stepRecords(MonoTime now, ShareLimits limits, ShareEvent event) {
        if (event instanceof ShareEvent.Acquire acquire && !line.isReadFor(acquire.member())) {
            return List.of();
        }
        if (event instanceof ShareEvent.LettersFailed && !hasMembers()) {
            admission.wantLoad(); // Letters that keep failing would outlive a deleted group.
        }
        return records.step(now, limits, event);
    }

    private List<ShareEffect> proceed(MonoTime now, ShareLimits limits, long visibleEnd) {
        String next = line.mayCall() ? records.nextInLine(visibleEnd, limits) : null;
        List<ShareEffect> effects = new ArrayList<>(0);
        if (next != null) {
            line.call(next);
            effects.add(new ShareEffect.Call(next));
        }
        if (admission.beginLoad(now.ms())) {
            startBeforeLoad = isLoaded() ? records.confirmedStart() : -1;
            effects.add(new ShareEffect.Load());
        }
        return effects;
    }

    private List<ShareEffect> retire(MonoTime now, ShareLimits limits) {
        retired = true;
        List<ShareEffect> effects = new ArrayList<>(List.of(new ShareEffect.Retire()));
        if (isLoaded()) {
            effects.addAll(records.step(now, limits, new ShareEvent.Ended()));
        }
        return effects;
    }

    // ---- members ----

    private List<ShareEffect> fetch(ShareLimits limits, ShareEvent.Fetch fetch) {
        String member = fetch.member();
        if (admission.isStateless()) {
            admission.wantLoad();
            return List.of(new ShareEffect.NoState());
        }
        if (!line.has(member)) {
            return List.of();
        }
        line.fetches(member);
        if (line.isReading() || !member.equals(records.nextInLine(fetch.visibleEnd(), limits))) {
            return List.of();
        }
        Span offer = records.offer(fetch.visibleEnd());
        line.beginRead(member, offer);
        return List.of(new ShareEffect.Read(offer, records.room(member, limits), records.end()));
    }

    private void leave(String member) {
        admission.leave(member);
        line.leave(member);
    }

    private boolean hasMembers() {
        return line.hasMembers() || !admission.pending().isEmpty();
    }

    private boolean isNeeded() {
        return hasMembers() || (isLoaded() ? !records.isAtRest() : seeksLetters);
    }

    // ---- the stored state ----

    private boolean isUsable(ShareEvent.Loaded load) {
        if (isLoaded()) {
            // Another state epoch or a lower start offset shows that the group's offsets were replaced (Q3.9).
            return load.stateEpoch() == stateEpoch && load.stored().start() >= startBeforeLoad;
        }
        // Only the fetch of a member chooses where a group begins.
        return hasMembers() || !load.stored().isNew();
    }

    private List<ShareEffect> loaded(MonoTime now, ShareLimits limits, ShareEvent.Loaded load) {
        List<ShareEffect> effects = new ArrayList<>();
        for (String member : admission.loaded(now.ms())) {
            line.join(member);
            effects.add(new ShareEffect.Admitted(member));
        }
        if (!isLoaded()) {
            stateEpoch = load.stateEpoch();
            records = new SharedPartition(load.stored(), limits, line);
            records.loaded(load.epochStart(), now);
            effects.addAll(records.step(now, limits, new ShareEvent.StartChosen(load.start())));
        }
        return effects;
    }

    private List<ShareEffect> loadFailed(MonoTime now, ShareEvent.LoadFailed failure) {
        admission.failed(failure == ShareEvent.LoadFailed.NO_STATE, now.ms());
        if (!admission.isStateless()) {
            return List.of();
        }
        seeksLetters = false;
        return admission.pending().stream()
                .<ShareEffect>map(ShareEffect.Call::new)
                .toList();
    }

    // ---- questions ----

    /** The time for the next {@link ShareEvent.Tick}; {@link Long#MAX_VALUE} if nothing waits for time. */
    public long nextDeadlineMs() {
        return retired
                ? Long.MAX_VALUE
                : Math.min(admission.nextDeadlineMs(), isLoaded() ? records.nextDeadlineMs() : Long.MAX_VALUE);
    }

    /** True after the first load. No {@link ShareEvent.Acknowledge} may come before. */
    public boolean isLoaded() {
        return records != null;
    }

    public boolean isRetired() {
        return retired;
    }

    /** The state epoch of the first load, which every write names. */
    public int stateEpoch() {
        return stateEpoch;
    }

    /** The states of the records, for questions; null before the first load. */
    public SharedPartition records() {
        return records;
    }

    /** The number of members that wait in the line. */
    public int waiting() {
        return line.waiting();
    }
}
