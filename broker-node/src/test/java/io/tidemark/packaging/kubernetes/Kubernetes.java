package io.tidemark.packaging.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.server.ProcessCluster.Run;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.Issued;
import io.tidemark.tls.Issuer;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.awaitility.Awaitility;

/**
 * A real Kubernetes of one machine, with a network for pods, Services, DNS and local volumes. It must run in the
 * namespaces that {@link KubernetesMain} makes. It enforces limits only in {@link PodCgroups}, and it ignores NetworkPolicies.
 */
final class Kubernetes {
    static final String MACHINE = "10.88.0.1";

    private static final int VOLUMES = 24;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The kubelet refuses other values. It is shown files with these, so that the machine keeps its own. */
    private static final Map<String, String> SYSCTLS = Map.of(
            "vm/overcommit_memory",
            "1",
            "vm/panic_on_oom",
            "0",
            "kernel/panic",
            "10",
            "kernel/panic_on_oops",
            "1",
            "kernel/keys/root_maxkeys",
            "1000000",
            "kernel/keys/root_maxbytes",
            "25000000");

    final Path folder;

    /** True if the pods get the memory that the chart gives them, and no more. */
    final boolean limits;

    final Issuer issuer = Issuer.create("kubernetes", inAYear());

    /** The name of Tidemark's image. */
    final String image;

    private final String token = UUID.randomUUID().toString();
    private final List<Process> daemons = new ArrayList<>();
    private final HttpClient api;

    /** Returns when pods can run. */
    Kubernetes(Path folder, boolean limits) throws Exception {
        this.folder = folder;
        this.limits = limits;
        assertThat(ProcessHandle.current().pid())
                .as("the process id in new namespaces")
                .isEqualTo(2);
        writeFiles();
        isolate();
        api = HttpClient.newBuilder().sslContext(tls()).build();
        start("containerd --config containerd.toml");
        start("etcd --data-dir /var/lib/etcd");
        start("kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=" + MACHINE
                + " --tls-cert-file=api.pem --tls-private-key-file=api.pem --token-auth-file=tokens.csv"
                + " --service-account-key-file=api.pem --service-account-signing-key-file=api.pem"
                + " --service-account-issuer=test --service-cluster-ip-range=10.96.0.0/24 --authorization-mode=RBAC"
                + " --kubelet-preferred-address-types=InternalIP --disable-admission-plugins=TaintNodesByCondition");
        awaitSuccess("ctr version");
        image = importImages();
        awaitSuccess("kubectl get --raw /readyz");
        String alone = " --kubeconfig=kubeconfig --leader-elect=false --secure-port=0";
        start(
                "kube-controller-manager --controllers=*,-nodelifecycle --flex-volume-plugin-dir=/run/flex --root-ca-file=ca.crt"
                        + alone);
        start("kube-scheduler" + alone);
        start("kubelet --config=kubelet.yaml --kubeconfig=kubeconfig --node-ip=" + MACHINE);
        start(
                "kube-proxy --kubeconfig=kubeconfig --masquerade-all --iptables-localhost-nodeports=false --oom-score-adj=0"
                        + " --conntrack-max-per-core=0 --conntrack-tcp-timeout-established=0 --conntrack-tcp-timeout-close-wait=0");
        Process dns = start(
                "dnsmasq --keep-in-foreground --conf-file=/dev/null --no-resolv --no-hosts --local=/#/ --log-facility=- --addn-hosts=/run/hosts");
        new Thread(() -> publishNames(dns), "names").start();
        run("kubectl create --validate=false -f volumes.yaml");
        run("kubectl label namespace default pod-security.kubernetes.io/enforce=restricted");
        awaitSuccess("kubectl wait --for=condition=Ready node/machine");
        awaitSuccess("kubectl get serviceaccount default");
    }

    static Instant inAYear() {
        return Instant.now().plus(Duration.ofDays(365));
    }

    /** Returns a new context that trusts the {@link #issuer}. */
    SSLContext tls() {
        return Certificates.open(
                        "test", Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", folder + "/ca.crt"))
                .context();
    }

    private void writeFiles() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/kubernetes"))) {
            for (Path file : files.toList()) {
                write(
                        file.getFileName().toString(),
                        Files.readString(file)
                                .replace("@FOLDER@", folder.toString())
                                .replace("@NO_CGROUPS@", String.valueOf(!limits))
                                .replace("@TOKEN@", token));
            }
        }
        write("tokens.csv", token + ",admin,admin,system:masters");
        write("ca.crt", Issued.pem(issuer.own().certificate()));
        write("resolv.conf", "nameserver " + MACHINE + "\n");
        issuer.issue("api", inAYear(), List.of(MACHINE)).writePem(folder.resolve("api.pem"));
        writeProgram(folder.resolve("runc"), "runc --rootless true");
        StringBuilder volumes = new StringBuilder();
        for (int i = 0; i < VOLUMES; i++) {
            Files.createDirectories(folder.resolve("data/volume-" + i));
            volumes.append(Files.readString(folder.resolve("volume.yaml")).replace("@NAME@", "volume-" + i));
        }
        write("volumes.yaml", volumes.toString());
        Files.createDirectories(folder.resolve("log"));
    }

    /** Leaves only the run's folder, temporary folders and the settings of the own network writable. */
    private void isolate() throws Exception {
        List<String> mounts =
                run("findmnt --list --noheadings --output TARGET").lines().toList();
        run("mount -n --bind", folder.toString(), folder.toString());
        run("mount -n --bind /proc/sys /proc/sys");
        run("mount -n --bind /proc/sys/net /proc/sys/net");
        run("mount -n -o remount,bind,ro /proc/sys");
        for (Map.Entry<String, String> sysctl : SYSCTLS.entrySet()) {
            run(
                    "mount -n --bind",
                    write("sysctl/" + sysctl.getKey(), sysctl.getValue()),
                    "/proc/sys/" + sysctl.getKey());
        }
        run("mount -n -t tmpfs run /run");
        run("mount -n -t tmpfs lib /var/lib");
        run("mount -n --bind log /var/log");
        run("mount -n --bind resolv.conf /etc/resolv.conf");
        for (String mount : mounts) {
            if (mount.equals("/") || mount.equals("/sys") || mount.startsWith("/sys/fs/cgroup")) {
                run("mount -n -o remount,bind,ro", mount);
            }
        }
        if (limits) {
            for (String mount : mounts) {
                if (mount.startsWith("/sys/fs/cgroup/")) {
                    run("umount -n", mount);
                }
            }
            // A new mount shows only the cgroups of this namespace.
            for (PodCgroups.Hierarchy hierarchy : PodCgroups.hierarchies()) {
                run("mount -n -t cgroup cgroup -o", hierarchy.controllers(), hierarchy.mount());
            }
        }
        run("install -D pods.conflist /run/cni.d/pods.conflist");
        run("hostname machine");
        run("ip link set lo up");
        // A bridge without its own hardware address takes that of a pod, and changes it when that pod ends.
        run("ip link add pods address 02:00:00:00:00:01 up type bridge");
        run("ip address add " + MACHINE + "/16 dev pods");
        run("ip route add 10.96.0.0/24 dev pods");
        Files.writeString(Path.of("/run/hosts"), "");
    }

    /** Imports Tidemark's image, and one of busybox that holds the namespaces of each pod. Returns the first's name. */
    private String importImages() throws Exception {
        run("tar -cf layer.tar -C /bin busybox");
        write("pause.json", """
                {"os": "linux", "architecture": "%s", "config": {"Entrypoint": ["/busybox", "sleep", "365d"]},
                 "rootfs": {"type": "layers", "diff_ids": ["sha256:%s"]}}
                """.formatted(
                        run("dpkg --print-architecture").strip(),
                        run("sha256sum layer.tar").substring(0, 64)));
        write("manifest.json", """
                [{"Config": "pause.json", "RepoTags": ["localhost/pause:1"], "Layers": ["layer.tar"]}]""");
        run("tar --remove-files -cf data/pause.tar manifest.json pause.json layer.tar");
        run("ctr -n k8s.io images import data/pause.tar");
        run("ctr -n k8s.io images import image.tar");
        return run("ctr -n k8s.io images list -q name~=tidemark").strip();
    }

    /** Gives dnsmasq the names of Services and of their ready pods, as CoreDNS has them, until the process ends. */
    private void publishNames(Process dns) {
        Path hosts = Path.of("/run/hosts");
        while (dns.isAlive()) {
            try {
                List<String> lines = new ArrayList<>();
                for (JsonNode service : get("api/v1/services").path("items")) {
                    lines.add(service.at("/spec/clusterIP").asText() + " " + domain(service));
                }
                lines.removeIf(line -> line.startsWith("None"));
                for (JsonNode endpoints : get("api/v1/endpoints").path("items")) {
                    for (JsonNode pod : endpoints.at("/subsets/0/addresses").findParents("hostname")) {
                        lines.add(pod.get("ip").asText() + " "
                                + pod.get("hostname").asText() + "." + domain(endpoints));
                    }
                }
                if (!lines.equals(Files.readAllLines(hosts))) {
                    Files.write(hosts, lines);
                    run("busybox kill -HUP " + dns.pid());
                }
            } catch (IOException | InterruptedException e) {
                System.out.println("the names in DNS are not updated: " + e);
            }
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(500));
        }
    }

    private static String domain(JsonNode service) {
        return service.at("/metadata/name").asText() + "."
                + service.at("/metadata/namespace").asText() + ".svc.cluster.local";
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + MACHINE + ":6443/" + path))
                .header("Authorization", "Bearer " + token)
                .build();
        return JSON.readTree(
                api.send(request, HttpResponse.BodyHandlers.ofString()).body());
    }

    /** Writes a file in the run's folder, and returns its path. */
    String write(String name, String text) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        return Files.writeString(folder.resolve(name), text).toString();
    }

    /** Writes a program that runs the command with its own arguments. */
    static void writeProgram(Path file, String command) throws IOException {
        Files.writeString(file, "#!/bin/sh\nexec " + command + " \"$@\"\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    /** Runs a command that must succeed, and returns its output. Only {@code words} is split at spaces. */
    String run(String words, String... more) throws IOException, InterruptedException {
        Run run = attempt(words, more);
        assertThat(run.status()).as("%s: %s", words, run.output()).isZero();
        return run.output();
    }

    Run attempt(String words, String... more) throws IOException, InterruptedException {
        Process process = command(words, more).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.waitFor(), output);
    }

    void awaitSuccess(String words) {
        Awaitility.await()
                .failFast(
                        "a daemon has ended; see its log",
                        () -> !daemons.stream().allMatch(Process::isAlive))
                .untilAsserted(() -> run(words));
    }

    private Process start(String words) throws IOException {
        ProcessBuilder builder = command(words);
        Process daemon = builder.redirectOutput(
                        new File("/var/log", builder.command().get(0) + ".log"))
                .start();
        daemons.add(daemon);
        return daemon;
    }

    private ProcessBuilder command(String words, String... more) {
        return new ProcessBuilder(Stream.concat(Stream.of(words.split(" ")), Stream.of(more))
                        .toList())
                .directory(folder.toFile())
                .redirectErrorStream(true);
    }
}
