package io.tidemark.broker.health;

import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.journal.Journal;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;

/** Reports the work and the size of the journal of each online data directory. It waits for no event loop and no disk. */
public final class JournalMetrics implements MetricSource {
    private final Partitions partitions;

    public JournalMetrics(Partitions partitions) {
        this.partitions = partitions;
    }

    @Override
    public void collect(MetricSink sink) {
        for (LogDirectory directory : partitions.directories().serving()) {
            Journal journal = directory.journal();
            if (journal != null) {
                Journal.Figures figures = journal.figures();
                sink.count(name("JournalFramesPerSec", directory), figures.frames());
                sink.count(name("JournalWrittenBytesPerSec", directory), figures.writtenBytes());
                sink.count(name("OwnSyncsPerSec", directory), figures.ownSyncs());
                sink.gauge(name("JournalSizeBytes", directory), figures.bytes());
                sink.gauge(name("JournalUsedBytes", directory), figures.usedBytes());
                sink.gauge(name("JournalFrameTimeMs", directory), journal.frameMicros() / 1e3);
            }
        }
    }

    private static MetricName name(String name, LogDirectory directory) {
        return MetricName.of("tidemark.log", "DataDirectory", name).with("logDirectory", directory.path());
    }
}
