package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.health.JournalMetrics;
import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.journal.Journal;
import io.tidemark.broker.storage.journal.PreparedJournal;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.MetricName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks what a broker reports about its journal. Tests run each frame, which takes 2.5 ms on the journal's clock. */
@Tag("core")
class HandDrivenJournalTest extends HandDrivenBroker {
    private final Queue<Runnable> frames = new ArrayDeque<>();
    private long nanos;
    private TopicState topic;
    private Path data;

    @Override
    void prepare(LogStore logs) {
        logs.startJournal(
                PreparedJournal.settings(), new Journal.Threads(frames::add, Runnable::run, () -> nanos += 2_500_000));
    }

    /** The first write syncs its own segment, and the journal then makes its files. */
    @BeforeEach
    void writeOnce() throws IOException {
        directory.close();
        start(1, LogSettings.DEFAULTS.withSynced(true));
        data = partitions.directories().only().path();
        topic = open("t");
        FakeCall first = send(topic, 0);
        turn();
        settle();
        assertThat(first.stamps()).extracting("waitCause").isEqualTo(Cause.SYNC);
    }

    private FakeCall writeInFrame(long frameMs) {
        FakeCall produced = send(topic, 0);
        turn();
        settle();
        nowMs += frameMs;
        turn();
        assertThat(produced.answer).isNotDone();
        frames.remove().run();
        turn();
        turn();
        assertThat(produced.answer).isDone();
        return produced;
    }

    @Test
    void slowFrameIsBlamedOnTheJournalOfItsDirectory() {
        assertThat(writeInFrame(400).stamps())
                .extracting("waitCause", "directory")
                .containsExactly(Cause.JOURNAL, data);
    }

    @Test
    void metricsCountTheFramesAndFilesOfTheDirectory() {
        writeInFrame(1);
        writeInFrame(1);
        Map<MetricName, Double> metrics = new HashMap<>();
        new JournalMetrics(partitions)
                .collect(metric -> metrics.put(metric.name(), metric.value().doubleValue()));

        double fileBytes = PreparedJournal.settings().bytes() / 4.0;
        assertThat(metrics)
                .isEqualTo(Map.of(
                        name("JournalFramesPerSec"),
                        2.0,
                        name("JournalWrittenBytesPerSec"),
                        2.0 * PreparedJournal.BLOCK,
                        name("OwnSyncsPerSec"),
                        1.0,
                        name("JournalSizeBytes"),
                        3 * fileBytes,
                        name("JournalUsedBytes"),
                        fileBytes,
                        name("JournalFrameTimeMs"),
                        2.5));
    }

    private MetricName name(String name) {
        return MetricName.of("tidemark.log", "DataDirectory", name).with("logDirectory", data);
    }
}
