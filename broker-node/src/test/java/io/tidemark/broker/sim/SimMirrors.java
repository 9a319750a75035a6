package io.tidemark.broker.sim;

import io.tidemark.broker.core.mirror.driver.Driver;
import io.tidemark.broker.net.mirror.SourceFetchers;
import io.tidemark.broker.net.mirror.SourceLinks;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.traffic.ReplicationQuota;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Connects the real fetchers and the real driver of one process to the other cluster, as the broker's parts do. */
final class SimMirrors {
    private static final Driver.Times TIMES = new Driver.Times(3_000, 500, 60_000);
    private static final long ROUND_MICROS = 700_000;

    private final Simulation sim;
    private final Process process;
    private final QuorumClient quorum;
    private final Chance chance;
    private final ReplicationQuota quota = new ReplicationQuota();
    private final Map<PartitionLoop, SourceFetchers> fetchers = new LinkedHashMap<>();
    /** Those of the last image. A simulated cluster has at most one. */
    private List<Mirror> mirrors = List.of();
    /** Null until this broker first runs the driver. */
    private ToolProcess driver;

    private String token = "";
    private MirrorStatus.DriverReport report;

    SimMirrors(Simulation sim, Process process, List<SimLoop> loops, QuorumClient quorum, Chance chance) {
        this.sim = sim;
        this.process = process;
        this.quorum = quorum;
        this.chance = chance;
        var settings =
                new SourceFetchers.Settings(chance.between(200, 4_000), 8_000, sim.mirrors().limits, sim::wallMs);
        for (SimLoop loop : loops) {
            fetchers.put(loop.loop(), new SourceFetchers(loop.loop(), new Links(loop), process::image, settings));
        }
        fetchers.forEach(PartitionLoop::sources);
    }

    void published(ClusterImage image) {
        if (!image.mirrors().all().equals(mirrors)) {
            mirrors = image.mirrors().all();
            fetchers.forEach((loop, ofLoop) -> loop.post(ofLoop::review));
        }
        if (drives() && (driver == null || !driver.running())) {
            String name = mirrors.get(0).name();
            driver = sim.mirrors().start(thread -> drive(name, thread), end -> {});
        }
    }

    private boolean drives() {
        return process.alive() && !mirrors.isEmpty() && Driver.brokerIn(process.image()) == process.id();
    }

    private void drive(String name, ToolProcess thread) {
        DriverPorts ports = new DriverPorts(
                sim.mirrors().side(name),
                (TidemarkSide) sim.mirrors().side(sim.clusterId()),
                process,
                quorum,
                thread,
                chance);
        Driver rounds = new Driver(name, ports, ports, TIMES);
        while (drives()) {
            String taken = token;
            report = rounds.round(taken).map(MirrorStatus::driver).orElse(null);
            boolean awaited = report == null || !report.synced().equals(taken);
            thread.await(() -> !token.equals(taken), awaited ? ROUND_MICROS / 4 : ROUND_MICROS);
        }
        report = null;
    }

    /** Returns the driver's last report, or null. A new token begins a round at once. */
    MirrorStatus.DriverReport report(String newToken) {
        if (newToken != null && driver != null) {
            token = newToken;
            sim.queue().after(0, driver::wake);
        }
        return report;
    }

    private final class Links implements SourceLinks {
        private final SimLoop loop;

        Links(SimLoop loop) {
            this.loop = loop;
        }

        @Override
        public List<Endpoint> bootstrap(String mirror) {
            return List.of(new Endpoint("", mirror, 1), new Endpoint("", mirror, 2));
        }

        @Override
        public PeerLink open(String mirror, Endpoint endpoint) {
            return new FarLink(sim.mirrors(), process.id(), sim.mirrors().side(mirror), endpoint.port(), loop::now);
        }

        @Override
        public ReplicationQuota quota(String mirror) {
            return quota;
        }
    }
}
