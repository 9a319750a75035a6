package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.RemoteFiles;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.common.store.Store;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** Looks at a tiered partition from the side of its store and its pointer. */
record StoredPartition(TieredCluster cluster, TopicPartition name, PartitionId id) {

    static StoredPartition create(
            TieredCluster cluster, String topic, Map<String, String> settings, Integer... replicas) {
        return new StoredPartition(
                cluster,
                cluster.create(topic, settings, replicas),
                cluster.brokers().partition(topic, 0).id());
    }

    static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(assertion);
    }

    TierPointer pointer() {
        return cluster.brokers().image().tier().pointer(id);
    }

    /** Appends records, and waits until all are in the store. */
    long upload(int count) {
        long end = cluster.produce(name, count);
        awaitUploaded(end);
        return end;
    }

    void awaitUploaded(long end) {
        eventually(() -> assertThat(pointer().remoteEnd()).isEqualTo(end));
    }

    void set(Map<String, String> settings) {
        List<AlterConfigOp> changes = settings.entrySet().stream()
                .map(one -> new AlterConfigOp(new ConfigEntry(one.getKey(), one.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        Futures.getUnchecked(cluster.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name.topic()), changes))
                .all());
    }

    <T> T at(int broker, Function<PartitionHost, T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        cluster.brokers()
                .onLoop(
                        broker,
                        name.topic(),
                        0,
                        host -> answer.completeAsync(() -> question.apply(host), Runnable::run));
        return answer.join();
    }

    TierStatus awaitStatus(Predicate<TierStatus> wanted) {
        return Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .until(
                        () -> at(cluster.brokers().image().partition(id).leader(), PartitionHost::tierStatus),
                        status -> status != null && wanted.test(status));
    }

    TierStatus awaitProblem(TierStatus.Reason reason) {
        return awaitStatus(
                status -> status.problem() != null && status.problem().reason() == reason);
    }

    RemoteFolder folder() {
        return new RemoteFolder(cluster.brokers().quorum().clusterId(), id);
    }

    Path path(RemoteName file) {
        return cluster.store().resolve(folder().path(file));
    }

    List<RemoteName> files() throws IOException {
        return cluster.files().stream()
                .flatMap(path -> folder().nameOf(path).stream())
                .toList();
    }

    RemoteFiles reader() throws IOException {
        return new RemoteFiles(Store.open(cluster.store().toString()), folder());
    }

    Manifest manifest() throws IOException {
        return reader().manifest(RemoteName.parse(pointer().manifest()).orElseThrow());
    }

    /** Waits until the store has exactly the files that the pointer leads to. */
    void awaitNoGarbage() {
        eventually(() -> {
            Manifest manifest = manifest();
            List<RemoteName> live = new ArrayList<>(List.of(manifest.name()));
            manifest.pages().forEach(page -> live.add(page.name()));
            manifest.allObjects(reader()).forEach(object -> live.add(object.name()));
            assertThat(files()).containsExactlyInAnyOrderElementsOf(live);
        });
    }
}
