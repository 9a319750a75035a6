package example;

import static io.tidemark.junit.Api.OFFSET_COMMIT;
import static io.tidemark.junit.Api.PRODUCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tidemark.junit.KafkaError;
import io.tidemark.junit.Tidemark;
import io.tidemark.junit.TidemarkCluster;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

@Tidemark(brokers = 3, topics = {"lost", "failover", "refused", "commit", "short min.insync.replicas=3"})
class BillingTest {
    @Test
    void billsOnceIfAnAnswerIsLost(TidemarkCluster cluster) throws Exception {
        try (Billing billing = new Billing(cluster.bootstrapServers(), "lost")) {
            billing.bill("a").get();
            cluster.loseNextResponse(PRODUCE);
            billing.bill("b").get();
            assertEquals(List.of("a", "b"), billing.book());
        }
    }

    @Test
    void survivesChangesOfTheLeader(TidemarkCluster cluster) throws Exception {
        try (Billing billing = new Billing(cluster.bootstrapServers(), "failover")) {
            billing.bill("a").get();
            cluster.moveLeader("failover", 0);
            billing.bill("b").get();
            cluster.killLeader("failover", 0);
            billing.bill("c").get();
            assertEquals(List.of("a", "b", "c"), billing.book());
        }
    }

    @Test
    void reportsARefusedInvoice(TidemarkCluster cluster) {
        try (Billing billing = new Billing(cluster.bootstrapServers(), "refused")) {
            cluster.failNext(PRODUCE, KafkaError.INVALID_RECORD);
            assertThrows(ExecutionException.class, () -> billing.bill("a").get());
        }
    }

    @Test
    void booksOnceIfACommitFails(TidemarkCluster cluster) throws Exception {
        try (Billing billing = new Billing(cluster.bootstrapServers(), "commit")) {
            billing.bill("a").get();
            cluster.failNext(OFFSET_COMMIT, KafkaError.UNKNOWN_SERVER_ERROR);
            assertEquals(List.of("a"), billing.book());
            assertEquals(0, cluster.waitingFaults());
        }
    }

    @Test
    void confirmsNothingWithTooFewReplicas(TidemarkCluster cluster) throws Exception {
        try (Billing billing = new Billing(cluster.bootstrapServers(), "short")) {
            billing.bill("a").get();
            int follower = cluster.leader("short", 0) % 3 + 1;
            cluster.kill(follower);
            Future<?> invoice = billing.bill("b");
            assertThrows(TimeoutException.class, () -> invoice.get(200, TimeUnit.MILLISECONDS));
            cluster.start(follower);
            invoice.get();
        }
    }
}
