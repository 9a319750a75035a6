package io.tidemark.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class ControllerConfigTest {
    private static final Map<String, String> LEAST = Map.of(
            "process.roles", "controller",
            "node.id", "102",
            "controller.quorum.voters", "101@a:1,102@[fe80::1]:2",
            "log.dirs", "/data");

    @Test
    void controllerListensAtItsVoterAddress() {
        ControllerConfig config = read(Map.of());
        assertThat(config.self()).isEqualTo(new QuorumVoter(102, "fe80::1", 2));
        assertThat(config.self()).hasToString("102@[fe80::1]:2");
    }

    @Test
    void metadataDirectoryTakesPrecedenceOverLogDirs() {
        assertThat(read(Map.of()).directory()).isEqualTo(Path.of("/data"));
        assertThat(read(Map.of("metadata.log.dir", "/meta")).directory()).isEqualTo(Path.of("/meta"));
    }

    @Test
    void controllerMustBeAVoter() {
        assertThatThrownBy(() -> read(Map.of("node.id", "7"))).hasMessageContaining("does not name this controller");
    }

    @Test
    void aVoterNamedTwiceIsRefused() {
        assertThatThrownBy(() -> read(Map.of("controller.quorum.voters", "102@a:1,102@b:1")))
                .hasMessageContaining("node 102 is given twice");
    }

    @Test
    void hostNameThatTheTransportRefusesIsRefusedInTheFile() {
        String remedy = "use a name of letters, digits, '-' and '.', or an IP address";
        assertThatThrownBy(() -> read(Map.of("controller.quorum.voters", "101@my_host:1,102@b:1")))
                .hasMessageContainingAll("controller.quorum.voters", "my_host", remedy);
        assertThatThrownBy(() -> read(Map.of(
                        "controller.quorum.voters", "",
                        "controller.listener.names", "CONTROLLER",
                        "listeners", "CONTROLLER://my_host:1")))
                .hasMessageContainingAll("listeners", "my_host", remedy);
        Map<String, String> broker = Map.of(
                "process.roles", "broker",
                "node.id", "1",
                "log.dirs", "/data",
                "controller.quorum.bootstrap.servers", "a:1,my_host:1");
        assertThatThrownBy(() -> BrokerConfig.from(new ConfigReader("test", broker)))
                .hasMessageContainingAll("controller.quorum.bootstrap.servers", "my_host", remedy);
    }

    @Test
    void anotherRoleIsRefused() {
        assertThatThrownBy(() -> read(Map.of("process.roles", "broker")))
                .hasMessageContaining("process.roles must contain 'controller'");
        assertThatThrownBy(() -> read(Map.of("process.roles", "zookeeper")))
                .hasMessageContaining("expected broker, controller or both");
    }

    @Test
    void minimumElectionTimeoutMustBeBelowTheMaximum() {
        assertThatThrownBy(() -> read(Map.of("quorum.election.timeout.min.ms", "600")))
                .hasMessageContaining("must be below quorum.election.timeout.max.ms");
    }

    @Test
    void onlyTheValuesThatTheFileSetsAreReportedEachInOneSpelling() {
        assertThat(read(Map.of()).clusterValues().byKey()).isEmpty();
        Map<String, String> file = Map.of(
                "unclean.leader.election.enable", "TRUE",
                "unclean.recovery.strategy", "none",
                "min.insync.replicas", "02",
                "metadata.log.kept.entries", "5");
        assertThat(read(file).clusterValues().byKey())
                .isEqualTo(Map.of(
                        "unclean.leader.election.enable", "true",
                        "unclean.recovery.strategy", "none",
                        "min.insync.replicas", "2"));
    }

    /** The Netty transport cannot refuse a request to delete the metadata log. */
    @Test
    void nettyRequiresLoopbackAddresses() {
        assertThatThrownBy(() -> read(Map.of("quorum.rpc", "netty")))
                .hasMessageContaining("controller 101@a:1 is not on a loopback address")
                .hasMessageContaining("set quorum.rpc=grpc on all nodes");
        String here = "102@localhost:1,103@127.0.0.2:1,104@[::1]:1";
        assertThat(read(Map.of("quorum.rpc", "netty", "controller.quorum.voters", here))
                        .rpc())
                .isEqualTo(QuorumRpc.NETTY);
        Map<String, String> broker = Map.of(
                "process.roles", "broker",
                "node.id", "1",
                "log.dirs", "/data",
                "quorum.rpc", "netty",
                "controller.quorum.voters", "102@127.0.0.1:1,103@10.0.0.7:1");
        assertThatThrownBy(() -> BrokerConfig.from(new ConfigReader("test", broker)))
                .hasMessageContaining("controller 103@10.0.0.7:1 is not on a loopback address");
    }

    private static ControllerConfig read(Map<String, String> more) {
        Map<String, String> values = new HashMap<>(LEAST);
        values.putAll(more);
        return ControllerConfig.from(new ConfigReader("test", values));
    }
}
