package io.tidemark.broker.health.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.security.access.Rights;
import io.tidemark.common.watch.Place;
import io.tidemark.common.watch.Sighting;
import io.tidemark.common.watch.Sighting.Write;
import io.tidemark.common.watch.WatchPage;
import io.tidemark.common.watch.WatchedTopics;
import io.tidemark.model.metadata.ClusterImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A watch is bounded in memory and in time, needs the operator's rights, and loses nothing with a lost answer. */
@Tag("cluster")
class WatchesTest {
    private static final Sighting ABORT = new Sighting.Abort("t");

    private final Watches watches = new Watches(1, () -> ClusterImage.EMPTY);
    private final AtomicLong nowMs = new AtomicLong();
    private final Watch watch = new Watch(new WatchedTopics("pay.*", ""), 5, nowMs::get);

    private void poll(String id, long leaseMs) {
        watches.describe(Rights.ALL, Map.of("id", id, "topics", "pay.*", "lease", "" + leaseMs));
    }

    @Test
    void entriesStayUntilTheToolHasThem() {
        watch.add(ABORT, 0);
        WatchPage lost = watch.page(0, 0, _ -> true);
        watch.add(ABORT, 0);
        assertThat(watch.page(77, 9, _ -> true).entries())
                .as("a position in another session")
                .hasSize(2);
        assertThat(watch.page(5, lost.next(), _ -> true).entries()).hasSize(1);
    }

    @Test
    void fullWatchSaysForHowLongItHasMissedSightings() {
        IntStream.range(0, 100).forEach(_ -> watch.add(ABORT, 1 << 20));
        nowMs.set(900);
        List<Sighting> all = new ArrayList<>();
        WatchPage page = new WatchPage(5, 0, List.of(), 0, true);
        while (page.more()) {
            page = watch.page(5, page.next(), _ -> true);
            page.entries().forEach(entry -> all.add(entry.what()));
        }
        assertThat(all).hasSize((int) (Watch.MOST_BYTES >> 20)).endsWith(new Sighting.Missed(900));
    }

    @Test
    void copiesOfBatchesAreBounded() {
        byte[] first = watch.copy(ByteBuffer.allocate(5 << 20));
        assertThat(watch.copy(ByteBuffer.allocate(5 << 20))).isNull();
        watch.release(first);
        assertThat(watch.copy(ByteBuffer.allocate(5 << 20))).isNotNull();
    }

    @Test
    void refusedBatchGoesOnlyToThoseWhoMayReadItsTopic() {
        watch.add(new Write(null, new Place("pay", 0), 1, 0, 0, "error", true, -1, 0, new byte[] {1}), 1);
        assertThat(((Write) watch.page(0, 0, _ -> true).entries().getFirst().what()).refused())
                .hasSize(1);
        assertThat(((Write) watch.page(0, 0, _ -> false).entries().getFirst().what()).refused())
                .isNull();
    }

    @Test
    void watchEndsWhenItsPollsStayAway() {
        poll("long", 100_000);
        poll("short", 50);
        await().until(() -> watches.count() == 1);
        watches.describe(Rights.ALL, Map.of("id", "long", "end", "true"));
        assertThat(watches.count()).isZero();
    }

    /** The matcher recurses for each optional part, and runs before the handler of each request. */
    @Test
    void expressionThatCouldOverflowTheStackIsRefused() {
        assertThatThrownBy(() -> new WatchedTopics("(a?){1000}".repeat(20), ""))
                .hasMessageContaining("repeats too much");
    }

    @Test
    void wrongAndSurplusWatchesAreRefused() {
        assertThatThrownBy(() -> watches.authorize(Rights.NONE, AclOperation.DESCRIBE))
                .hasMessageContaining("needs Alter on the cluster");
        assertThatThrownBy(() -> poll("endless", Long.MAX_VALUE)).hasMessageContaining("a lease of 1 to");
        assertThatThrownBy(() -> watches.describe(Rights.ALL, Map.of("id", "a", "lease", "9", "topics", "*pay")))
                .hasMessageContaining("is no regular expression");
        IntStream.range(0, Watches.MOST).forEach(id -> poll("" + id, 100_000));
        assertThatThrownBy(() -> poll("more", 100_000)).hasMessageContaining("serves 4 watches already");
    }
}
