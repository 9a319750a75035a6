package io.tidemark.tool.mirror;

import static io.tidemark.common.client.NotYet.expect;
import static io.tidemark.common.client.NotYet.expectNone;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.tidemark.common.client.Leaders;
import io.tidemark.common.client.NotYet;
import io.tidemark.common.client.Reasons;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.Mirror.Phase;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorOrder.Kind;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.MirrorView;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;

/**
 * One command's access to one mirror: reads it, gives orders, and waits for their effects. It remembers the last view,
 * and never goes back to an older version, although any broker may answer.
 */
public final class MirrorHandle {
    final MirrorCluster cluster;
    final String name;
    final Patience patience;
    private MirrorView view;

    /** Reads the mirror, which need not exist. */
    public MirrorHandle(MirrorCluster cluster, String name, Patience patience) throws IOException {
        this.cluster = cluster;
        this.name = name;
        this.patience = patience;
        this.view = patience.get(cluster::view);
    }

    public MirrorView view() {
        return view;
    }

    public boolean exists() {
        return view.named(name) != null;
    }

    public long version() {
        return versionIn(view);
    }

    private long versionIn(MirrorView any) {
        return any.named(name) == null ? Mirror.NO_VERSION : any.named(name).version();
    }

    public Mirror mirror() throws MirrorException {
        if (!exists()) {
            throw new MirrorException(
                    "there is no mirror " + name + "; 'tidemark mirror status' lists the mirrors of this cluster");
        }
        return view.named(name);
    }

    public List<MirrorView.Topic> topics() {
        return view.topicsOf(name);
    }

    /** Reads the mirror again. Throws RetriableException if the broker lags. */
    public void refresh() throws IOException {
        MirrorView next = cluster.view();
        expect(versionIn(next) >= version(), "a broker does not show the last change of the mirror " + name);
        view = next;
    }

    /**
     * Gives an order that raises the version, and reads the mirror until it has risen. Returns false if the order was
     * outdated: another command has changed the mirror, or an attempt whose answer was lost.
     */
    public boolean give(MirrorOrder order) throws IOException {
        boolean taken = patience.get(() -> offer(order));
        patience.until(() -> {
            refresh();
            expect(version() > order.version(), "no broker shows the change of the mirror " + name);
        });
        return taken;
    }

    /** Makes one attempt at an order, and returns false if it is outdated. */
    boolean offer(MirrorOrder order) throws IOException {
        try {
            cluster.give(order);
            return true;
        } catch (InvalidUpdateVersionException e) {
            return false;
        }
    }

    /** Gives an order, and fails unless the mirror then has that phase. */
    public void enter(Phase phase, MirrorOrder order) throws IOException {
        give(order);
        require(mirror().phase() == phase);
    }

    /** Fails if the mirror is not as this command has left it. */
    public void require(boolean asExpected) throws MirrorException {
        if (!asExpected) {
            throw new MirrorException(
                    "another command has changed the mirror " + name + "; look at its status, and repeat this one");
        }
    }

    MirrorOrder step(Kind kind) {
        return new MirrorOrder.Step(name, version(), kind);
    }

    /** Removes the mirror, and keeps its topics. */
    public void finish() throws IOException {
        patience.get(() -> offer(step(Kind.FINISH)));
        patience.until(() ->
                expect(cluster.view().named(name) == null, "the mirror " + name + " still exists; repeat the command"));
    }

    /** Fails unless the other cluster is this mirror's source, so that a wrong file cannot fence another cluster. */
    public void requireSource(MirrorCluster source) throws IOException {
        String found = patience.get(source::clusterId);
        String wanted = mirror().settings().sourceClusterId();
        if (!found.equals(wanted)) {
            throw new MirrorException("the file leads to the cluster " + found + ", but the source of " + name + " is "
                    + wanted + "; check its bootstrap.servers");
        }
    }

    /** Asks once. Throws RetriableException if the broker lags. */
    public MirrorStatus status() throws IOException {
        return status(null);
    }

    private MirrorStatus status(String token) throws IOException {
        MirrorStatus status = cluster.status(name, token);
        expect(
                status != null && status.version() >= version(),
                "a broker does not show the last change of the mirror " + name);
        return status;
    }

    /** Returns the progress of those partitions whose leaders have answered in the leader epoch of the view. */
    Map<TopicPartition, MirrorProgress> reported() throws IOException {
        Map<String, MirrorView.Topic> topics = Maps.uniqueIndex(topics(), MirrorView.Topic::name);
        Map<TopicPartition, MirrorProgress> rows = new LinkedHashMap<>();
        for (MirrorProgress row : status().partitions()) {
            MirrorView.Topic topic = topics.get(row.topic());
            if (topic != null && row.isFrom(topic.id(), Iterables.get(topic.leaderEpochs(), row.partition(), -1))) {
                rows.put(partitionOf(row), row);
            }
        }
        return rows;
    }

    /** Reads the mirror and the progress of all its partitions. Throws RetriableException if a leader is missing. */
    Map<TopicPartition, MirrorProgress> progress() throws IOException {
        refresh();
        Map<TopicPartition, MirrorProgress> rows = reported();
        expectNone(Leaders.partitionsOf(topics()).stream()
                .filter(partition -> !rows.containsKey(partition))
                .map(partition -> "no leader of " + partition + " answers")
                .toList());
        return rows;
    }

    /**
     * Returns a sentence for each partition whose leader has yet to find out whether it has missed a tombstone (M20).
     */
    public static List<String> doubts(Collection<MirrorProgress> rows) {
        return rows.stream()
                .filter(row -> row.source() != null && row.source().doubted())
                .map(row -> partitionOf(row) + " waits for " + row.source().waitsFor())
                .toList();
    }

    public static TopicPartition partitionOf(MirrorProgress row) {
        return new TopicPartition(row.topic(), row.partition());
    }

    /**
     * Waits until the mirror's driver has read the source again, and all that it found there has arrived: topics,
     * records and group offsets.
     */
    public MirrorStatus.DriverReport sync(Patience limit) throws IOException {
        String token = limit.environment().randomName();
        return limit.get(() -> {
            MirrorStatus status = status(token);
            if (status.driver() == null || !status.driver().synced().equals(token)) {
                expectNone(status.obstacles().stream()
                        .filter(line -> !line.equals(MirrorStatus.UNDER_WAY))
                        .toList());
                throw new NotYet("the copy has not caught up"
                        + (status.notes().isEmpty() ? "" : ": " + Reasons.some(status.notes())));
            }
            return status.driver();
        });
    }
}
