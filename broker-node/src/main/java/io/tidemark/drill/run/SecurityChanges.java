package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import io.tidemark.node.ClientSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Carries out the steps that change the certificates or the ACLs of a secured cluster (U8.5). Not thread-safe. */
final class SecurityChanges {
    /** Long enough for a node to start and to catch up, also on a busy machine. */
    private static final int SHORT_LIFE_S = 60;

    private static final int LIMIT_S = 30;
    private static final String GUEST = "guest";

    private final DrillCluster cluster;
    private final Admins admins;
    private final Consumer<String> tell;
    private final List<FutureTask<String>> repeating = new ArrayList<>();
    private volatile boolean stopping;

    /** @param tell receives a line about each result */
    SecurityChanges(DrillCluster cluster, Admins admins, Consumer<String> tell) {
        this.cluster = cluster;
        this.admins = admins;
        this.tell = tell;
    }

    /** Gives the nodes certificates with a short life. */
    void shorten(Set<Integer> nodes) {
        tell.accept(cluster.rotateCertificates(nodes, "--valid", SHORT_LIFE_S + "s")
                .lines()
                .findFirst()
                .orElseThrow());
    }

    /** Renews the certificates of all nodes again and again, until {@link #finish}. */
    void keepRotating() {
        repeat("the certificates of all nodes were replaced", () -> cluster.rotateCertificates(Set.of()), () -> {});
    }

    /**
     * Allows a guest to read the topic and forbids it, again and again until {@link #finish}. The guest is one consumer
     * that stays connected, and must notice each change (U3.3).
     */
    void keepChangingAcls(String topic) {
        cluster.query("user", "add", GUEST);
        KafkaConsumer<byte[], byte[]> guest = new KafkaConsumer<>(
                new HashMap<String, Object>(ClientSettings.read(cluster.clientFile(GUEST))),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        guest.assign(List.of(new TopicPartition(topic, 0)));
        AclBinding read = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:" + GUEST, "*", AclOperation.READ, AclPermissionType.ALLOW));
        repeat(
                "a guest was let in and locked out",
                () -> {
                    Waiting.until("the creation of an ACL", LIMIT_S, () -> admins.setAcl(read, true));
                    Waiting.until("records for the guest", LIMIT_S, () -> poll(guest) > 0);
                    Waiting.until("the deletion of an ACL", LIMIT_S, () -> admins.setAcl(read, false));
                    Waiting.until("the refusal of the guest", LIMIT_S, () -> poll(guest) < 0);
                },
                guest::close);
    }

    /** Returns the number of records, or -1 if the consumer is refused. */
    private static int poll(KafkaConsumer<byte[], byte[]> consumer) {
        try {
            return consumer.poll(Duration.ofMillis(100)).count();
        } catch (TopicAuthorizationException refused) {
            return -1;
        }
    }

    private void repeat(String result, Runnable round, Runnable last) {
        FutureTask<String> task = new FutureTask<>(() -> {
            int rounds = 0;
            try {
                do {
                    round.run();
                    rounds++;
                } while (!stopping);
            } finally {
                last.run();
            }
            return result + " " + rounds + " times";
        });
        repeating.add(task);
        Thread thread = new Thread(task, "security-changes");
        thread.setDaemon(true);
        thread.start();
    }

    /** Lets the repeated steps complete their rounds; throws DrillException if a round has failed. */
    void finish() {
        stopping = true;
        while (!repeating.isEmpty()) {
            try {
                tell.accept(repeating.remove(0).get());
            } catch (ExecutionException e) {
                throw new DrillException(String.valueOf(e.getCause().getMessage()), e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new DrillException("interrupted", e);
            }
        }
    }
}
