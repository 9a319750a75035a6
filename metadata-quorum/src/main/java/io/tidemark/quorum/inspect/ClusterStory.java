package io.tidemark.quorum.inspect;

import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.quorum.status.ClusterStatus;
import java.io.IOException;
import java.util.List;

/**
 * Tells the history of the whole cluster, or of one topic, one sentence for each event: who did what and why, and what
 * became of the partitions. The history of the cluster includes the quorum.
 */
final class ClusterStory implements Story {
    private final String topic;
    private final Teller teller;
    private final QuorumHistory quorum = new QuorumHistory();
    private final TopicNames names = new TopicNames();
    private ClusterImage latest;

    /**
     * @param topic name or id; null for the whole cluster
     * @param teller null if only the conclusion is wanted
     */
    ClusterStory(String topic, Teller teller) {
        this.topic = topic;
        this.teller = teller;
    }

    @Override
    public TopicNames names() {
        return names;
    }

    @Override
    public void known(ClusterImage image) {
        names.learn(image);
        latest = image;
    }

    @Override
    public void gap(long first, long last) throws IOException {
        if (latest != null && teller != null) {
            teller.tell(new Sentence(first, latest.timestampMs(), Sentence.unknown(first, last), null, null, null));
        }
        latest = null;
    }

    @Override
    public boolean step(Timeline.Step step) throws IOException {
        if (teller == null) {
            latest = step.known() ? step.after() : latest;
            if (step.effective()) {
                names.learn(step.entry());
            }
            return true;
        }
        for (String change : quorum.meet(step.raw(), step.entry())) {
            if (topic == null && !tell(step, change)) {
                return false;
            }
        }
        if (topic == null && step.entry() != null && step.entry().cause().kind().equals("NoteDifference")) {
            // The note holds even where it is void, as it is on a controller with a wrong tip.
            latest = step.known() ? step.after() : latest;
            return tell(step, step.entry().cause().reason());
        }
        if (!step.known()) {
            return true;
        }
        latest = step.after();
        if (!step.effective() || step.entry().records().isEmpty()) {
            return true;
        }
        names.learn(step.entry());
        String words = new EventWords(step, topic, names).sentence();
        return words == null || tell(step, words);
    }

    private boolean tell(Timeline.Step step, String text) throws IOException {
        MetadataEntry entry = step.entry();
        return teller.tell(new Sentence(step.raw().index(), entry.timestampMs(), text, entry.cause(), null, null));
    }

    @Override
    public String conclusion() {
        if (latest == null) {
            return "the state is unknown";
        }
        List<ClusterStatus.Partition> partitions = new StateSelection(topic, -1, -1).partitions(latest);
        return (topic == null ? brokers() + "; " : "") + partitions.size()
                + (partitions.size() == 1 ? " partition" : " partitions") + ", "
                + partitions.stream().filter(ClusterStatus.Partition::offline).count() + " without a leader, "
                + partitions.stream()
                        .filter(ClusterStatus.Partition::underReplicated)
                        .count()
                + " with replicas out of sync";
    }

    private String brokers() {
        List<Integer> away = latest.brokers().values().stream()
                .filter(broker -> !broker.active())
                .map(BrokerState::id)
                .sorted()
                .toList();
        int count = latest.brokers().size();
        return (count - away.size()) + " of " + count + " brokers are active"
                + (away.isEmpty() ? "" : " (all but " + QuorumHistory.words(away) + ")");
    }
}
