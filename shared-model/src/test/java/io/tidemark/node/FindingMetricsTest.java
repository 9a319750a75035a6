package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class FindingMetricsTest {
    private final HealthFindings findings = new HealthFindings();
    private final List<Runnable> hanging = new ArrayList<>();
    private boolean diskHangs;
    private long nowMs;
    private final FindingMetrics metrics = new FindingMetrics(findings, this::run, () -> new MonoTime(nowMs));

    private void run(Runnable count) {
        if (diskHangs) {
            hanging.add(count);
        } else {
            count.run();
        }
    }

    private Map<String, Long> scrape() {
        Map<String, Long> counts = new HashMap<>();
        metrics.collect(metric ->
                counts.put(metric.name().tags().get("kind"), metric.value().longValue()));
        return counts;
    }

    @Test
    void failingSourceHidesNoOther() {
        findings.problems(() -> {
            throw new IllegalStateException("an event loop has been blocked");
        });
        findings.warnings(FindingKind.DISK_FILLING, () -> List.of("a", "b"));

        assertThat(scrape()).isEqualTo(Map.of("node-stuck", 1L, "disk-filling", 2L));
    }

    @Test
    void hangingDiskBlocksNoScrapeAndEndsNoAlert() {
        findings.warnings(FindingKind.DISK_FILLING, () -> List.of("a"));
        scrape();

        diskHangs = true;
        assertThat(scrape()).isEqualTo(Map.of("disk-filling", 1L));
        nowMs += FindingMetrics.STUCK_MS + 1;
        assertThat(scrape()).isEqualTo(Map.of("node-stuck", 1L, "disk-filling", 1L));
        assertThat(hanging).hasSize(1);

        diskHangs = false;
        hanging.get(0).run();
        assertThat(scrape()).isEqualTo(Map.of("disk-filling", 1L));
    }

    @Test
    void refreshOfTheMBeansCountsNothing() {
        diskHangs = true;
        metrics.collect(new MetricSink() {
            @Override
            public void put(Metric metric) {}

            @Override
            public boolean makesBeans() {
                return true;
            }
        });

        assertThat(hanging).isEmpty();
    }
}
