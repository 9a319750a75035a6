package io.tidemark.quorum.inspect;

import io.tidemark.model.PartitionId;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PartitionText;
import io.tidemark.model.metadata.ReplicaDisk;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells the history of one partition, one sentence for each event: every change of its state with the cause, and the
 * events of its brokers in between. A sentence also says what the change ended, such as the time without a leader.
 */
final class PartitionStory implements Story {
    private final String topic;
    private final int partition;

    private final Teller teller;
    private final Interval leaderless = new Interval();
    private final Interval underMinIsr = new Interval();
    private final Interval lackingRacks = new Interval();
    private final Interval waived = new Interval();
    private final Interval incomplete = new Interval();
    private final Interval reassigning = new Interval();
    private final TopicNames names = new TopicNames();
    private ClusterImage latest;

    /** Measures how long a condition holds, on the clock of the entries. */
    private static final class Interval {
        private long since = -1;

        /** Updates the condition. If it ends now, returns how long it held, else -1. */
        long turn(boolean holds, long nowMs) {
            if (holds) {
                since = since < 0 ? nowMs : since;
                return -1;
            }
            long held = since < 0 ? -1 : nowMs - since;
            since = -1;
            return held;
        }
    }

    PartitionStory(String topic, int partition, Teller teller) {
        this.topic = topic;
        this.partition = partition;

        this.teller = teller;
    }

    @Override
    public TopicNames names() {
        return names;
    }

    @Override
    public PartitionState partition() {
        return in(latest);
    }

    private PartitionState in(ClusterImage image) {
        TopicState state = image == null ? null : image.topic(topic);
        return state == null ? null : state.partition(partition);
    }

    @Override
    public void known(ClusterImage image) throws IOException {

        names.learn(image);
        PartitionState state = in(image);
        latest = image;
        if (state != null) {
            turns(state, image.timestampMs());
            tell(
                    image.index(),
                    image.timestampMs(),
                    "the history here begins with: " + PartitionText.of(state),
                    null,
                    null,
                    state);
        }
    }

    @Override
    public void gap(long first, long last) throws IOException {
        if (latest != null) {
            tell(first, latest.timestampMs(), Sentence.unknown(first, last), null, null, null);
        }
        latest = null;
    }

    @Override
    public boolean step(Timeline.Step step) throws IOException {
        if (!step.known()) {
            return true;
        }
        latest = step.after();
        if (!step.effective() || step.entry().records().isEmpty()) {
            return true;
        }
        names.learn(step.entry());
        PartitionState before = in(step.before());
        PartitionState after = in(step.after());
        boolean same = before == null ? after == null : before.equals(after);
        String words = same ? companions(step, after) : changed(step, before, after);
        List<String> sites = after == null ? List.of() : DiskEvents.news(step, after.id());
        if (!sites.isEmpty()) {
            words = (words == null
                            ? names.inWords(
                                    CauseWords.of(step.entry(), step.raw().index(), after.id()))
                            : words) + "; " + String.join("; ", sites);
        }
        return words == null
                || tell(
                        step.raw().index(),
                        step.entry().timestampMs(),
                        words,
                        step.entry().cause(),
                        before,
                        after);
    }

    private boolean tell(
            long index,
            long timeMs,
            String text,
            MetadataEntry.Cause cause,
            PartitionState before,
            PartitionState after)
            throws IOException {
        return teller.tell(new Sentence(index, timeMs, text, cause, before, after));
    }

    private String changed(Timeline.Step step, PartitionState before, PartitionState after) {
        long now = step.entry().timestampMs();
        PartitionId id = (after == null ? before : after).id();
        String cause = names.inWords(CauseWords.of(step.entry(), step.raw().index(), id));
        if (after == null) {
            leaderless.since = -1;
            underMinIsr.since = -1;
            lackingRacks.since = -1;
            waived.since = -1;
            incomplete.since = -1;
            reassigning.since = -1;
            return cause;
        }
        if (before == null || !before.id().equals(after.id())) {
            turns(after, now);
            return cause + ": " + PartitionText.of(after);
        }
        return cause + "; " + PartitionWords.change(before, after) + turns(after, now);
    }

    /** Describes the conditions that this state ends, each with its duration. */
    private String turns(PartitionState state, long nowMs) {
        List<String> ended = new ArrayList<>();
        long offline = leaderless.turn(!state.hasLeader(), nowMs);
        long under = underMinIsr.turn(state.isr().size() < state.minIsr(), nowMs);
        long lacking = lackingRacks.turn(state.lacksRacks(), nowMs);
        long waiver = waived.turn(state.racks().waived(), nowMs);
        long moved = reassigning.turn(state.reassigning(), nowMs);
        // A replica that a reassignment adds was never in sync.
        long missing = incomplete.turn(
                state.isr().size() < state.replicas().size() - state.adding().size(), nowMs);
        if (offline >= 0) {
            ended.add("it had no leader for " + Quantities.exactTime(offline));
        }
        if (under >= 0) {
            ended.add("its ISR was below the min ISR for " + Quantities.exactTime(under));
        }
        if (lacking >= 0) {
            ended.add("its ISR was in too few racks for " + Quantities.exactTime(lacking));
        }
        if (waiver >= 0) {
            ended.add("the waiver lasted " + Quantities.exactTime(waiver));
        }
        if (missing >= 0) {
            ended.add("all replicas are in sync again, after " + Quantities.exactTime(missing));
        }
        if (moved >= 0) {
            ended.add("the reassignment is complete, after " + Quantities.exactTime(moved));
        }
        return ended.isEmpty() ? "" : " (" + String.join("; ", ended) + ")";
    }

    /**
     * Describes an event of one of the partition's brokers that did not change the partition; null if there is none.
     */
    private String companions(Timeline.Step step, PartitionState state) {
        if (state == null) {
            return null;
        }
        for (MetadataRecord record : step.entry().records()) {
            int broker = EntryFilter.brokerOf(record);
            if (broker >= 0 && state.replicas().contains(broker)
                    || CauseWords.repaired(record).equals(state.id().toString())) {
                return names.inWords(CauseWords.of(step.entry(), step.raw().index(), state.id()));
            }
        }
        return null;
    }

    /** Describes the partition and its brokers. */
    @Override
    public String conclusion() {
        PartitionState state = in(latest);
        if (state == null) {
            return absence();
        }
        List<String> absent = new ArrayList<>();
        for (int id : state.replicas()) {
            BrokerState broker = latest.broker(id);
            if (broker == null) {
                absent.add("broker " + id + " is not registered");
            } else if (!broker.active()) {
                absent.add("broker " + id + " is " + StateText.state(broker));
            } else if (state.adding().contains(id) && !state.isr().contains(id)) {
                absent.add("replica " + id + " is being added and still copies the log");
            }
            ReplicaDisk.of(latest, id, state.id()).ifPresent(replica -> absent.add(replica.words()));
        }
        return PartitionText.of(state) + (absent.isEmpty() ? "" : " (" + String.join(", ", absent) + ")");
    }

    private String absence() {
        TopicState state = latest == null ? null : latest.topic(topic);
        if (state == null) {
            return latest == null ? "the state is unknown" : "topic " + topic + " does not exist";
        }
        return Named.noPartition(topic, partition, state.partitions().size());
    }
}
