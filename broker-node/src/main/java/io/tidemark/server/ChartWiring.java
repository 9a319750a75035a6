package io.tidemark.server;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.broker.disks.drive.DataDrive;
import io.tidemark.broker.health.charts.ChartCopies;
import io.tidemark.broker.health.charts.ChartFile;
import io.tidemark.broker.health.charts.Charts;
import io.tidemark.broker.health.charts.Period;
import io.tidemark.broker.health.charts.Sample;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.node.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extends the console's charts every five seconds, copies them to other brokers and stores them. It has two threads of
 * its own, of which at most one uses the file. So the charts go on while a disk hangs, and they delay no other job.
 */
final class ChartWiring implements Part {
    private static final Logger LOG = LoggerFactory.getLogger(ChartWiring.class);
    /** A stop waits this long for a write, which should end while the directory is still locked. */
    private static final Duration CLOSE = Duration.ofMillis(500);

    private final BrokerContext broker;
    private final List<DataDrive> drives;
    private final Consumer<Sample> meters;
    private final Charts charts;
    private final ChartCopies copies;
    private final ChartFile file;
    private final ScheduledExecutorService threads;
    /** The latest read or write of the file. The next begins only when it is done. */
    private Future<?> fileWork;
    /** True from a failed write until one succeeds, so that the log has one line for them. */
    private boolean failing;

    /** @param meters adds the present figures to a sample */
    ChartWiring(BrokerContext broker, List<DataDrive> drives, Relay relay, Consumer<Sample> meters) {
        this.broker = broker;
        this.drives = drives;
        this.meters = meters;
        this.charts = new Charts(broker.id());
        this.copies = new ChartCopies(broker.id(), charts, relay);
        this.file = new ChartFile(charts, broker.node().clusterId(), broker.id());
        this.threads = new ScheduledThreadPoolExecutor(
                2,
                Threads.numberedDaemons("broker-" + broker.id() + "-charts"),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    @Override
    public void register(Registry registry) {
        registry.questions()
                .answer(Charts.QUESTION, wanted -> CompletableFuture.completedFuture(charts.answer(wanted)));
        registry.questions().answer(ChartCopies.QUESTION, copies::receive);
    }

    @Override
    public void start() {
        long stepMs = Period.QUARTER_HOUR.stepMs;
        fileWork = threads.submit(UpkeepJob.of("read the charts of the console", this::load));
        threads.scheduleWithFixedDelay(
                UpkeepJob.of("extend the charts of the console", this::extend), stepMs, stepMs, TimeUnit.MILLISECONDS);
    }

    private void extend() {
        Sample sample = new Sample();
        meters.accept(sample);
        charts.add(System.currentTimeMillis(), sample);
        if (fileWork.isDone()) {
            fileWork = threads.submit(UpkeepJob.of("store the charts of the console", this::store));
        }
        copies.send(broker.image().get());
    }

    /** Any directory may have the newest file. */
    private void load() {
        for (DataDrive drive : drives) {
            try {
                if (drive.serving() != null) {
                    file.load(drive.path());
                }
            } catch (IOException e) {
                LOG.warn(
                        "cannot read the console's charts in {}, so they may have a gap: {}",
                        drive.path(),
                        e.toString());
            }
        }
    }

    /** Writes to the first directory that is online and has room. */
    private void store() {
        try {
            for (DataDrive drive : drives) {
                if (drive.serving() != null && file.store(drive.path(), drive.room())) {
                    failing = false;
                    return;
                }
            }
        } catch (IOException e) {
            if (!failing) {
                LOG.warn(
                        "cannot store the console's charts; the broker keeps them in memory and retries: {}",
                        e.toString());
            }
            failing = true;
        }
    }

    @Override
    public void close() {
        threads.shutdown();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(threads, CLOSE)) {
            LOG.info("the broker stops before its charts are stored, so they may lack the last seconds");
        }
    }
}
