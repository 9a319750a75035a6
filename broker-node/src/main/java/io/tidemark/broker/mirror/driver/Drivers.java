package io.tidemark.broker.mirror.driver;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.broker.core.mirror.driver.Driver;
import io.tidemark.broker.core.mirror.driver.LocalCluster;
import io.tidemark.broker.mirror.SourceFiles;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.MirrorStatus.DriverReport;
import io.tidemark.node.Threads;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Driver} of each mirror on a thread of its own, while the image names this broker for that. It keeps the
 * status after each one's last round for the other brokers, {@code health} and the metrics. Thread-safe.
 */
public final class Drivers implements AutoCloseable {
    public static final Question<Wanted, Told> QUESTION =
            new Question<>(QuestionId.MIRROR_DRIVER, Wanted.class, Told.class);

    private static final Logger LOG = LoggerFactory.getLogger(Drivers.class);
    private static final long ROUND_MS = 1_000;
    /**
     * The pause between two rounds while the mirror tool waits for its token. Without a pause the rounds would load the
     * source.
     */
    private static final long HURRIED_MS = 200;

    /**
     * Asks the broker that runs the drivers for the report of one mirror.
     *
     * @param token for {@link DriverReport#synced}; empty only to read the report
     */
    public record Wanted(String mirror, String token) {}

    /**
     * The answer to {@link Wanted}.
     *
     * @param report null if this broker has none
     */
    public record Told(DriverReport report) {}

    private final int brokerId;
    private final SourceFiles files;
    private final LocalCluster local;
    private final Driver.Times times;
    private final Map<String, Running> running = new ConcurrentSkipListMap<>();
    private boolean closed;

    public Drivers(int brokerId, SourceFiles files, LocalCluster local, Driver.Times times) {
        this.brokerId = brokerId;
        this.files = files;
        this.local = local;
        this.times = times;
    }

    /** Starts and stops drivers. Does not block. */
    public synchronized void follow(ClusterImage image) {
        List<Mirror> wanted = closed || image.mirrors().isEmpty() || Driver.brokerIn(image) != brokerId
                ? List.of()
                : image.mirrors().all();
        running.forEach((name, one) -> {
            if (wanted.stream().noneMatch(mirror -> mirror.id() == one.mirrorId)) {
                running.remove(name);
                one.thread.interrupt();
            }
        });
        for (Mirror mirror : wanted) {
            if (!running.containsKey(mirror.name())) {
                running.put(mirror.name(), new Running(mirror));
                running.get(mirror.name()).thread.start();
            }
        }
    }

    public Told tell(Wanted wanted) {
        Running one = running.get(wanted.mirror());
        DriverReport report = one == null || one.status == null ? null : one.status.driver();
        if (one != null
                && !wanted.token().isEmpty()
                && (report == null || !report.synced().equals(wanted.token()))) {
            one.hurry(wanted.token());
        }
        return new Told(report);
    }

    /** Returns none unless this broker runs the drivers. */
    public List<MirrorStatus> statuses() {
        return running.values().stream()
                .map(one -> one.status)
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public synchronized void close() {
        closed = true;
        follow(ClusterImage.EMPTY);
    }

    private final class Running {
        final String name;
        final long mirrorId;
        final Thread thread;
        /** Null until the first round has ended. */
        volatile MirrorStatus status;

        private String token = "";
        /** The pause before the next round. */
        private long pauseMs;

        Running(Mirror mirror) {
            this.name = mirror.name();
            this.mirrorId = mirror.id();
            this.thread =
                    Threads.daemon("broker-" + brokerId + "-mirror-" + name).newThread(this::run);
        }

        synchronized void hurry(String newest) {
            pauseMs = Math.min(pauseMs, newest.equals(token) ? HURRIED_MS : 0);
            token = newest;
            notifyAll();
        }

        /** Returns the token for the round. */
        private synchronized String awaitRound() throws InterruptedException {
            MonoTime began = local.now();
            for (long leftMs = pauseMs;
                    leftMs > 0;
                    leftMs = pauseMs - local.now().since(began)) {
                wait(leftMs);
            }
            pauseMs = ROUND_MS;
            return token;
        }

        private void run() {
            try (AdminSource source = new AdminSource(() -> files.clientProperties(name))) {
                Driver driver = new Driver(name, source, local, times);
                RateLimiter errors = RateLimiter.create(1.0 / 60);
                while (running.get(name) == this) {
                    try {
                        driver.round(awaitRound()).ifPresent(this::publish);
                    } catch (RuntimeException e) {
                        if (running.get(name) == this && errors.tryAcquire()) {
                            LOG.error("mirror {}: cannot copy topics and group offsets; retrying", name, e);
                        }
                    }
                }
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        }

        private void publish(MirrorStatus newer) {
            Set<String> known =
                    status == null ? Set.of() : Set.copyOf(status.driver().problems());
            if (!thread.isInterrupted()) {
                newer.driver().problems().stream()
                        .filter(line -> !known.contains(line))
                        .forEach(line -> LOG.warn("mirror {}: {}", name, line));
                status = newer;
            }
        }
    }
}
