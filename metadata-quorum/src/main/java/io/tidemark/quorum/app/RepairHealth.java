package io.tidemark.quorum.app;

import io.tidemark.node.FindingKind;
import io.tidemark.node.HealthFinding;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.Readiness;
import io.tidemark.quorum.ratis.QuorumServer;
import io.tidemark.quorum.ratis.RepairingServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reports whether a controller's metadata differs, and adds the {@link ControllerHealth} of its current server. The
 * health port outlives the servers, of which each repair starts a new one. Thread-safe.
 */
final class RepairHealth {
    private final RepairingServer servers;
    private final Path directory;
    private QuorumServer watched;
    private ControllerHealth health;

    RepairHealth(RepairingServer servers, Path directory) {
        this.servers = servers;
        this.directory = directory;
    }

    private synchronized Optional<ControllerHealth> current() {
        return servers.current().map(server -> {
            if (server != watched) {
                watched = server;
                health = new ControllerHealth(server, directory);
            }
            return health;
        });
    }

    Readiness readiness() {
        return current().map(ControllerHealth::readiness).orElse(ControllerHealth.OUTVOTED);
    }

    List<HealthFinding> problems() {
        return Stream.concat(
                        servers.problem().map(FindingKind.METADATA_DIFFERS::of).stream(),
                        current().stream().flatMap(one -> one.problems().stream()))
                .toList();
    }

    List<HealthFinding> warnings() {
        return Stream.concat(
                        servers.warning().map(FindingKind.METADATA_REPAIRED::of).stream(),
                        current().stream().flatMap(one -> one.warnings().stream()))
                .toList();
    }

    List<HealthFinding> ofMetadata() {
        return current().map(ControllerHealth::ofMetadata).orElse(List.of());
    }

    List<String> clockWarnings() {
        return servers.current().flatMap(QuorumServer::clockWarning).stream().toList();
    }

    void collect(MetricSink sink) {
        sink.gauge(MetricName.of("tidemark.controller", "MetadataLog", "Repairs"), servers.repairs());
        current().ifPresentOrElse(one -> one.collect(sink), () -> sink.gauge(ControllerHealth.DIFFERS, 1));
    }
}
