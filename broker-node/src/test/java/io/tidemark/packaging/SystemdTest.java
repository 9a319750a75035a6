package io.tidemark.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.released.Release;
import io.tidemark.server.NodeClasses;
import io.tidemark.server.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A running systemd starts, restarts and stops the nodes: with the units of {@code deploy}, and with that of the Debian package.
 * Run it with {@code .ci/run --only SystemdTest}, which builds the jars.
 */
@Tag("long")
class SystemdTest {
    private static final Path TIDEMARK = Path.of("../scripts/tidemark").toAbsolutePath();
    private static final List<Integer> NODES = List.of(101, 1, 2, 3);

    @TempDir
    private Path folder;

    private BootedDebian machine;

    @BeforeEach
    void boot() throws Exception {
        machine = new BootedDebian(folder);
        machine.start();
    }

    @AfterEach
    void halt() throws Exception {
        if (machine != null) {
            machine.close();
        }
    }

    @Test
    void deployedUnitsSurviveACrashARollAndAReboot() throws Exception {
        prepareUserAndInventory();
        cluster("deploy --tarball " + Packages.pack(folder.resolve("tidemark.tar.gz")));
        cluster("format");
        machine.succeeds("cp /var/lib/tidemark/config/*.service /etc/systemd/system/; systemctl daemon-reload");
        for (int node : NODES) {
            machine.succeeds("systemctl enable " + unit(node));
        }
        assertThat(operate("tidemark cluster up || true"))
                .contains("may not start the unit", "docs/operating/deploy.md");
        Files.writeString(machine.root.resolve("etc/polkit-1/rules.d/tidemark.rules"), ruleOfTheManual());
        machine.succeeds("systemctl restart polkit");

        cluster("up");
        assertThat(NODES)
                .allSatisfy(
                        node -> assertThat(property(unit(node), "ActiveState")).isEqualTo("active"));
        assertThat(operate("tidemark cluster check --no-load --all || true")).contains("broker 1: It may open");
        operate("tidemark topic create orders --partitions 3; seq 1 100 | tidemark produce orders");

        cluster("kill 1");
        await().atMost(BootedDebian.PATIENCE)
                .until(() -> property(unit(1), "NRestarts").equals("1"));
        cluster("wait-healthy --timeout 180");

        cluster("stop 2");
        await().atMost(BootedDebian.PATIENCE)
                .until(() -> property(unit(2), "SubState").equals("dead"));
        cluster("start 2");
        cluster("wait-healthy --timeout 180");

        String before = property(unit(3), "MainPID");
        assertThat(cluster("roll --only brokers --timeout 180")).contains("rolled 3 nodes");
        assertThat(property(unit(3), "MainPID")).isNotIn(before, "0");
        operate("seq 101 200 | tidemark produce orders");

        machine.reboot();
        cluster("wait-healthy --timeout 180");
        assertThat(operate("tidemark consume orders --until end 2>/dev/null | sort -nu | wc -l"))
                .isEqualTo("200\n");
        assertThat(operate("tidemark loss list --json"))
                .as("the reboot has stopped the nodes in order")
                .contains("[]");
        cluster("down");
    }

    private void prepareUserAndInventory() throws Exception {
        Path key = folder.resolve("operator");
        Packages.succeeds(List.of("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key.toString()), folder);
        machine.succeeds("useradd --create-home --password '*' tidemark;"
                + " install -d -o tidemark /opt/tidemark /var/lib/tidemark ~tidemark/.ssh;"
                + " echo '" + Files.readString(folder.resolve("operator.pub")).strip()
                + "' >~tidemark/.ssh/authorized_keys");
        Path knownHosts = Files.writeString(
                folder.resolve("known_hosts"),
                BootedDebian.ADDRESS + " " + machine.succeeds("cat /etc/ssh/ssh_host_ed25519_key.pub"));
        List<String> lines = new ArrayList<>(List.of(
                "host all user=tidemark install=/opt/tidemark data=/var/lib/tidemark",
                "host all identity=" + key + " known_hosts=" + knownHosts,
                "security none",
                "set all default.replication.factor=3",
                "set all min.insync.replicas=2"));
        for (int node : NODES) {
            String role = node > 100 ? "controller" : "broker";
            lines.add(String.join(" ", "" + node, role, BootedDebian.ADDRESS, "" + (19_000 + node), role + "-" + node));
        }
        Files.write(folder.resolve("far.conf"), lines);
    }

    private static String ruleOfTheManual() throws Exception {
        return Files.readString(Path.of("../docs/operating/deploy.md"))
                .replaceFirst("(?s).*?(polkit\\.addRule.*?\\n {4}}\\);).*", "$1");
    }

    private static String unit(int node) {
        return "tidemark-tidemark-" + node;
    }

    private String property(String unit, String name) throws Exception {
        return machine.succeeds("systemctl show --value --property " + name + " " + unit);
    }

    private String cluster(String command) throws Exception {
        return operate("tidemark cluster " + command);
    }

    /** Runs a line of the operator's shell, in which {@code tidemark} means the deployed cluster. */
    private String operate(String line) throws Exception {
        Map<String, String> environment = new HashMap<>(NodeClasses.environment());
        environment.put("TIDEMARK_INVENTORY", folder.resolve("far.conf").toString());
        environment.put("TIDEMARK_SSH_OPTS", "-o ControlPath=none");
        // The option that names the data stands before a command of the cluster, and after any other.
        String tidemark = """
                tidemark() { if [[ $1 == cluster ]]; then "$0" "$1" --data "$DATA" "${@:2}"; else "$0" "$@" --data "$DATA"; fi; }
                """;
        environment.put("DATA", folder.resolve("operator-data").toString());
        return machine.operate(environment, List.of("bash", "-ec", tidemark + line, TIDEMARK.toString()));
    }

    @Test
    void packageOfTheLastReleaseIsUpgradedUnderItsUnit() throws Exception {
        Release last = Release.require(Release.LAST, folder);
        Path old = machine.root.resolve("root/old.deb");
        ProcessCluster.Run packed = ProcessCluster.run(
                List.of(last.script("dist.sh").toString(), "--runtime", "--deb", "--out", old.toString()),
                last.environment(),
                folder,
                900);
        assertThat(packed.status()).as(packed.output()).isZero();
        Packages.pack(machine.root.resolve("root/new.deb"), "--deb");

        machine.succeeds("dpkg --install /root/old.deb;"
                + " runuser -u tidemark -- tidemark format -c /etc/tidemark/node.properties -t \"$(tidemark random-uuid)\";"
                + " systemctl enable --now tidemark");
        write("by the release");

        String before = property("tidemark", "MainPID");
        assertThat(machine.succeeds("dpkg --install /root/new.deb")).contains("keeps its version");
        write("by the release beside the new files");
        assertThat(property("tidemark", "MainPID")).isEqualTo(before);
        machine.succeeds("systemctl restart tidemark");
        write("after the upgrade");
        assertThat(machine.succeeds("tidemark cluster status --node-file /etc/tidemark/node.properties"))
                .contains(machine.succeeds("cat /usr/lib/tidemark/VERSION"));

        machine.succeeds("systemctl kill --signal KILL tidemark");
        await().atMost(BootedDebian.PATIENCE)
                .until(() -> property("tidemark", "NRestarts").equals("1"));
        write("after a crash");
        machine.reboot();
        write("after a reboot");
        assertThat(machine.succeeds("tidemark consume orders --until end 2>/dev/null")
                        .lines())
                .containsExactly(
                        "by the release",
                        "by the release beside the new files",
                        "after the upgrade",
                        "after a crash",
                        "after a reboot");

        machine.succeeds("dpkg --remove tidemark");
        assertThat(property("tidemark", "MainPID")).isEqualTo("0");
    }

    /** Waits until the node is ready, and writes one record. */
    private void write(String value) throws Exception {
        await().atMost(BootedDebian.PATIENCE)
                .until(() -> machine.run(
                                "exec 3<>/dev/tcp/127.0.0.1/10092; printf 'GET /readyz HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3")
                        .output()
                        .contains("200 OK"));
        machine.succeeds("echo '" + value + "' | tidemark produce orders");
    }
}
