package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.NodeConfig;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.SecuredMark;
import io.tidemark.quorum.ratis.QuorumHarness;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real brokers start with other protections than they had, or than their cluster has (U4.10, U4.14). */
@Tag("cluster")
class StaysSecuredTest {
    private static final Map<String, String> OPEN = Map.of("listeners", "PLAINTEXT://127.0.0.1:0");
    private static final Map<String, String> MIXED = Map.of(
            "listeners", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
            "sasl.enabled.mechanisms", "SCRAM-SHA-512");

    @TempDir
    private Path root;

    private QuorumHarness quorum;

    private interface Work {
        void with(Admin admin) throws Exception;
    }

    @BeforeEach
    void startController() {
        quorum = QuorumHarness.withCore(root, 1, QuorumHarness.SESSION_MS);
    }

    @AfterEach
    void stopController() {
        quorum.close();
    }

    @Test
    void securityIsAddedInStepsAndRemovedOnlyIfThatIsMeant() throws Exception {
        run(
                1,
                OPEN,
                admin -> admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                                "ann", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096), "pencil")))
                        .all()
                        .get());
        start(1, OPEN);
        start(2, OPEN);
        assertThat(mark("1")).doesNotExist();

        start(1, MIXED);
        start(2, OPEN);
        assertThat(mark("1")).hasContent("listener PLAINTEXT\nlistener SASL_PLAINTEXT login\n");
        assertThatThrownBy(() -> start(1, OPEN)).hasMessageContainingAll("node.secured", "security.waive=PLAINTEXT");

        start(1, with(OPEN, "security.waive", "plaintext"));
        start(1, OPEN);
        assertThat(mark("1")).doesNotExist();
    }

    @Test
    void newBrokerIsNoMoreOpenThanItsCluster() throws Exception {
        start(1, MIXED);
        assertThatThrownBy(() -> start(2, OPEN))
                .hasMessageContainingAll("metadata of broker 1", "a login on the listener PLAINTEXT");
        assertThat(quorum.leader().image().brokers()).containsOnlyKeys(1);
        start(2, MIXED);
    }

    @Test
    void everyDiskKnowsAndAReplacedOneLearns() throws Exception {
        String both = root.resolve("1") + "," + root.resolve("second");
        start(1, with(MIXED, "log.dirs", both));
        Files.delete(mark("1"));
        assertThatThrownBy(() -> start(1, with(OPEN, "log.dirs", both)))
                .hasMessageContaining(mark("second").toString());

        start(1, with(MIXED, "log.dirs", root.resolve("1") + "," + root.resolve("third")));
        assertThat(List.of(mark("1"), mark("third"))).allMatch(Files::exists);
    }

    @Test
    void aclsNeedAnAuthorizerAlsoOnABrokerThatNeverHadOne() throws Exception {
        start(2, OPEN);
        Map<String, String> authorized = with(OPEN, "authorizer.class.name", StandardAuthorizer.class.getName());
        run(
                1,
                with(authorized, "super.users", "User:ANONYMOUS"),
                admin -> admin.createAcls(List.of(
                                AuthorizedCluster.allow("ann", AclOperation.READ, ResourceType.TOPIC, "ledger")))
                        .all()
                        .get());
        assertThatThrownBy(() -> start(2, OPEN))
                .hasMessageContainingAll("the cluster has ACLs", "security.waive=authorizer");
        start(2, with(OPEN, "security.waive", "authorizer"));
    }

    @Test
    void brokerThatOtherMachinesHaveReachedDoesNotFallBackToLoopback() throws Exception {
        start(1, with(OPEN, "advertised.listeners", "PLAINTEXT://broker.invalid:0"));
        assertThatThrownBy(() -> start(1, Map.of()))
                .hasMessageContainingAll("broker.invalid", "Set listeners=PLAINTEXT://:9092");
    }

    @Test
    void openBrokerClosesItsDirectoryToOtherUsers() throws Exception {
        Path data = Files.createDirectory(root.resolve("1"));
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
        start(1, OPEN);
        assertThat(Files.getPosixFilePermissions(data)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    private Path mark(String directory) {
        return root.resolve(directory).resolve(SecuredMark.SECURED);
    }

    private static Map<String, String> with(Map<String, String> keys, String key, String value) {
        Map<String, String> all = new HashMap<>(keys);
        all.put(key, value);
        return all;
    }

    private void start(int id, Map<String, String> keys) throws Exception {
        run(id, keys, null);
    }

    /** Starts a broker, does the work if there is any, and stops the broker. */
    private void run(int id, Map<String, String> keys, Work work) throws Exception {
        Map<String, String> file = new HashMap<>(Map.of(
                "process.roles", "broker",
                "node.id", String.valueOf(id),
                "controller.quorum.voters", quorum.voters().get(0).toString(),
                "log.dirs", root.resolve(String.valueOf(id)).toString(),
                "console.port", "-1"));
        file.putAll(keys);
        BrokerConfig config = BrokerConfig.from(new ConfigReader("test", file));
        config.disks().directories().forEach(path -> NodeDirectory.format(path, quorum.clusterId(), id, true));
        try (NodeDirectory node = NodeDirectory.openAny(config)) {
            Broker broker =
                    new Broker(config, node, config.rpc(), why -> {}, BrokerHealth.on(NodeConfig.of(config), null));
            try {
                broker.start();
                if (work != null) {
                    try (Admin admin = Admin.create(Map.of(
                            "bootstrap.servers",
                            "127.0.0.1:" + broker.endpoints().get(0).port()))) {
                        work.with(admin);
                    }
                }
            } finally {
                broker.close();
            }
        }
    }
}
