package io.tidemark.broker.api.share;

import io.tidemark.broker.coordinator.share.MemberSlot;
import io.tidemark.broker.coordinator.share.Queues;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.loop.PartitionLoop;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;

/**
 * A share session: the partitions that one member fetches from this broker (Q5.1). A fetch looks for records only in
 * those that are ready. At each of the others the session's {@link MemberSlot} waits to be notified. Used on
 * the loop of the connection that opened it, except as a {@link MemberSlot.Owner}.
 */
final class ShareSession implements MemberSlot.Owner {
    /** One partition of the session. */
    static final class Entry {
        final ShareName name;

        /** Null until the partition is known to exist and to be allowed. */
        private MemberSlot slot;

        private Errors lastError = Errors.NONE;

        /** Its place among the ready partitions, which no other entry ever has; 0 before it is first ready. */
        private long place;

        private Entry(ShareName name) {
            this.name = name;
        }
    }

    private final Queues queues;
    private final PartitionLoop home;
    private final String group;
    private final String member;
    private final String client;
    private final long connection;
    private final Map<ShareName, Entry> entries = new TreeMap<>();

    /** The partitions that may have records or an error. One that has had records goes to the end (Q5.4). */
    private final Set<Entry> ready = new TreeSet<>(Comparator.comparingLong(entry -> entry.place));

    private long lastPlace;

    /** The partitions that are new or had an error. Each gets a row, also without records, once it is served. */
    private final Set<Entry> unreported = new LinkedHashSet<>();

    private int nextEpoch = 1;

    /** The newest request, until it is answered; else null. */
    private ShareCall current;

    private volatile boolean over;
    private volatile boolean givesBack;

    ShareSession(Queues queues, PartitionLoop home, ShareRequest request, Call call) {
        this.queues = queues;
        this.home = home;
        this.group = request.group;
        this.member = request.member;
        this.client = Objects.toString(call.header().clientId(), "") + " at "
                + call.clientAddress().getHostAddress();
        this.connection = call.connectionId();
    }

    @Override
    public String group() {
        return group;
    }

    @Override
    public String member() {
        return member;
    }

    @Override
    public String client() {
        return client;
    }

    @Override
    public boolean isOver() {
        return over;
    }

    @Override
    public boolean givesBack() {
        return givesBack;
    }

    @Override
    public void called(MemberSlot slot) {
        home.post(() -> {
            Entry entry = entries.get(ShareName.of(slot.partition()));
            if (entry != null && entry.slot == slot && (current == null || !current.answerCall(entry))) {
                queues.pass(slot);
                makeReady(entry);
            }
        });
    }

    PartitionLoop home() {
        return home;
    }

    long connection() {
        return connection;
    }

    int size() {
        return entries.size();
    }

    /** Returns false if a request may not have this epoch. */
    boolean advance(int epoch) {
        boolean expected = epoch == nextEpoch;
        if (expected) {
            nextEpoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        }
        return expected || epoch == ShareRequest.CLOSING_EPOCH;
    }

    /** Adds and removes the partitions that a ShareFetch names. */
    void update(ShareRequest request) {
        for (ShareName name : request.rows.keySet()) {
            makeReady(entries.computeIfAbsent(name, added -> {
                Entry entry = new Entry(added);
                unreported.add(entry);
                return entry;
            }));
        }
        for (ShareName name : request.forgotten) {
            Entry entry = entries.remove(name);
            if (entry != null) {
                ready.remove(entry);
                unreported.remove(entry);
                giveUpSlot(entry);
            }
        }
    }

    MemberSlot slotOf(Entry entry) {
        if (entry.slot == null) {
            entry.slot = new MemberSlot(this, entry.name.id());
        }
        return entry.slot;
    }

    void giveUpSlot(Entry entry) {
        if (entry.slot != null) {
            queues.leave(entry.slot);
            entry.slot = null;
        }
    }

    int readyCount() {
        return ready.size();
    }

    /** Must not be called if none is ready. */
    Entry takeReady() {
        Entry first = ready.iterator().next();
        ready.remove(first);
        return first;
    }

    /** Takes up to {@code most} of the ready partitions that are wanted, in order. */
    List<Entry> takeReady(int most, Predicate<Entry> wanted) {
        List<Entry> taken = ready.stream().filter(wanted).limit(most).toList();
        taken.forEach(ready::remove);
        return taken;
    }

    void makeReady(Collection<Entry> again) {
        for (Entry entry : again) {
            if (entries.get(entry.name) == entry) {
                makeReady(entry);
            }
        }
    }

    private void makeReady(Entry entry) {
        if (!ready.contains(entry)) {
            entry.place = ++lastPlace;
            ready.add(entry);
        }
    }

    /** Returns partitions that were taken and not looked at to their former places. */
    void putBack(List<Entry> taken) {
        taken.stream().filter(entry -> entries.get(entry.name) == entry).forEach(ready::add);
    }

    /** Notes the outcome of a look. Returns true if it is an error that the look before did not have. */
    boolean isNews(Entry entry, Errors error) {
        boolean news = error != Errors.NONE && error != entry.lastError;
        entry.lastError = error;
        if (news && entries.get(entry.name) == entry) {
            unreported.add(entry);
        }
        return news;
    }

    /** Passes the partitions on that have begun to be served since the last call. */
    void report(Consumer<ShareName> row) {
        unreported.removeIf(entry -> {
            boolean served = entry.lastError == Errors.NONE && entry.slot != null && entry.slot.isAdmitted();
            if (served) {
                row.accept(entry.name);
            }
            return served;
        });
    }

    void begin(ShareCall call) {
        current = call;
    }

    /** A request may end after the next one has begun, and make partitions ready for that. */
    void finished(ShareCall call) {
        if (current == call) {
            current = null;
        } else if (current != null) {
            current.advance();
        }
    }

    /** Ends the wait of the current fetch (Q5.2). */
    void hurry() {
        if (current != null) {
            current.hurry();
        }
    }

    /** @param last true if no newer session of the member has replaced this one, so that its records are released */
    void end(boolean last) {
        givesBack = last;
        over = true;
        queues.leave(this);
        entries.clear();
        ready.clear();
        unreported.clear();
        hurry();
    }
}
