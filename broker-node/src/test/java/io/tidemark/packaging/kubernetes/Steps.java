package io.tidemark.packaging.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Stopwatch;
import io.tidemark.server.ProcessCluster.Run;
import io.tidemark.tls.Issued;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.awaitility.Awaitility;

/**
 * Installs the chart and disturbs the release, while one client writes through the pods' names and one through the
 * addresses for outside clients. Each step leaves three healthy brokers, so any steps can run in any order.
 */
final class Steps {
    /** The help of {@code scripts/dev/kubernetes.sh} explains each. */
    enum Step {
        SCALE,
        ROLL,
        DELETE,
        VANISH,
        EVICT,
        KILL,
        WIPE,
        RENEW,
        CHECK,
        REINSTALL
    }

    private static final String PODS = "api/v1/namespaces/default/pods";
    private static final String DOMAIN = ".prod-nodes.default.svc.cluster.local";
    private static final String SERVICE = "prod.default.svc.cluster.local";
    private static final String PASSWORD = "a\",b] $(c)";

    /** A producer with the default of delivery.timeout.ms fails a write after this time. */
    private static final Duration DELIVERY = Duration.ofMinutes(2);

    private final Kubernetes cluster;
    private final boolean combined;

    /** True with TLS and logins. The combined nodes cover the chart's plain defaults. */
    private final boolean secured;

    private final String chart =
            Path.of("../config/helm/tidemark").toAbsolutePath().toString();

    /** Null before the first install. */
    private String clusterId;

    Steps(Kubernetes cluster, boolean combined) {
        this.cluster = cluster;
        this.combined = combined;
        this.secured = !combined;
    }

    void run(List<Step> steps) throws Exception {
        try {
            Stopwatch time = Stopwatch.createStarted();
            writeCertificate();
            cluster.run("kubectl create secret generic admin", "--from-literal=password=" + PASSWORD);
            install();
            NumberedStream inside = new NumberedStream("inside", client(SERVICE + ":9092"));
            NumberedStream outside = new NumberedStream("outside", client(Kubernetes.MACHINE + ":30001"));
            inside.check();
            outside.check();
            System.out.println("INSTALL passed in " + time.elapsed().toSeconds() + " s");
            for (Step step : steps) {
                if (combined && (step == Step.RENEW || step == Step.SCALE)) {
                    System.out.println(step + " does not apply to --combined");
                    continue;
                }
                time.reset().start();
                take(step);
                awaitHealthy();
                List<Duration> pauses = List.of(inside.check(), outside.check());
                assertThat(pauses).allMatch(pause -> step == Step.REINSTALL || pause.compareTo(DELIVERY) < 0);
                System.out.printf(
                        "%s passed in %d s; longest pause of writes %d ms inside, %d ms outside; %d records so far%n",
                        step,
                        time.elapsed().toSeconds(),
                        pauses.get(0).toMillis(),
                        pauses.get(1).toMillis(),
                        inside.sent() + outside.sent());
            }
        } finally {
            cluster.write(
                    "log/events.log",
                    cluster.attempt("kubectl get pods,events -o wide").output());
        }
    }

    private void take(Step step) throws Exception {
        switch (step) {
            case ROLL -> roll();
            case DELETE -> replace(leader(), "");
            case VANISH -> vanish(leader());
            case EVICT -> evict();
            case KILL -> killBrokers();
            case WIPE -> wipe();
            case RENEW -> renew();
            case CHECK -> check();
            case SCALE -> scale();
            case REINSTALL -> {
                cluster.run("helm uninstall prod");
                Awaitility.await("no pods")
                        .until(() -> cluster.get(PODS).path("items").isEmpty());
                assertThat(cluster.attempt(
                                        "helm install prod --set withoutLogin=true,image=" + cluster.image
                                                + ",combined=" + !combined,
                                        chart)
                                .output())
                        .contains("without its volumes");
                install();
            }
        }
    }

    private void install() throws Exception {
        cluster.run(
                "helm install prod -f values.yaml --set image=" + cluster.image + ",combined=" + combined
                        + (secured ? ",tls.secret=tls,adminPassword.secret=admin" : ",external.withoutLogin=true"),
                chart);
        awaitHealthy();
        assertThat(cluster.get(PODS).findValuesAsText("restartCount"))
                .as("restarts")
                .containsOnly("0");
        try (Admin admin = Admin.create(client(Kubernetes.MACHINE + ":30001"))) {
            assertThat(admin.describeCluster().nodes().get())
                    .hasSize(3)
                    .allMatch(node -> node.port() == 30_000 + node.id());
            String id = admin.describeCluster().clusterId().get();
            clusterId = clusterId == null ? id : clusterId;
            assertThat(id).isEqualTo(clusterId);
            assertThat(cluster.get(PODS).findValuesAsText("value"))
                    .as("the nodes have drawn the id, so no variable has it")
                    .doesNotContain(id);
        }
        String console = (secured ? "https://" : "http://") + SERVICE + ":13092/";
        assertThat(cluster.run(
                        "kubectl exec " + broker(1) + " -- wget -qO- --ca-certificate=/etc/tidemark/tls/ca.crt",
                        console))
                .contains("Tidemark");
    }

    private void roll() throws Exception {
        List<String> before = cluster.get(PODS).findValuesAsText("podIP");
        cluster.run(
                "helm upgrade prod --reuse-values --set-string env[0].name=ROLL,env[0].value=" + System.nanoTime(),
                chart);
        cluster.run("kubectl rollout status statefulset --timeout=6m");
        assertThat(cluster.get(PODS).findValuesAsText("podIP")).doesNotContainAnyElementsOf(before);
        assertThat(cluster.attempt("helm upgrade prod --reuse-values --set combined=" + !combined, chart)
                        .output())
                .contains("without its volumes");
    }

    /** Deletes a broker's pod, and waits until its successor has another address. */
    private void replace(int id, String options) throws Exception {
        String address = status(broker(id), "podIP");
        cluster.run("kubectl delete pod " + broker(id) + options);
        awaitOther(broker(id), "podIP", address);
    }

    /** Takes the address away before the process ends, so that no peer sees a connection close or being refused. */
    private void vanish(int id) throws Exception {
        try (Admin admin = Admin.create(client(SERVICE + ":9092"))) {
            admin.describeCluster().nodes().get();
            String container = container(id);
            String process =
                    cluster.run("ctr -n k8s.io tasks list").replaceAll("(?s).*" + container + " +(\\d+).*", "$1");
            cluster.run("nsenter --net --target " + process + " ip address flush eth0");
            Stopwatch time = Stopwatch.createStarted();
            AtomicBoolean fenced = new AtomicBoolean();
            // A question to the vanished broker gets no answer, so none is waited for.
            Awaitility.await("the fence").pollInterval(Duration.ofMillis(50)).until(() -> {
                var unused = admin.describeCluster()
                        .nodes()
                        .thenApply(nodes ->
                                fenced.compareAndSet(false, nodes.stream().noneMatch(node -> node.id() == id)));
                return fenced.get();
            });
            System.out.println("the vanished broker lost its partitions after "
                    + time.elapsed().toMillis() + " ms");
            admin.close(Duration.ZERO);
        }
        replace(id, " --grace-period=1");
    }

    /** The budget refuses the second eviction. A deletion passes the budget, and then the preStop hook holds the pod. */
    private void evict() throws Exception {
        String first = status(broker(1), "podIP");
        String second = status(broker(2), "podIP");
        String drain = "kubectl create --raw /" + PODS + "/%s/eviction -f";
        cluster.run("kubectl cordon machine");
        cluster.run(drain.formatted(broker(1)), eviction(1));
        assertThat(cluster.attempt(drain.formatted(broker(2)), eviction(2)).output())
                .contains("disruption budget");
        Awaitility.await("the evicted pod's end")
                .until(() -> status(broker(1), "phase").equals("Pending"));
        cluster.run("kubectl delete pod --wait=false " + broker(2));
        assertThat(cluster.attempt(tidemark(2)
                                + "cluster safe-to-stop 2 --wait 5 --node-file /tmp/tidemark/node.properties")
                        .output())
                .contains("NOT safe");
        cluster.run("kubectl uncordon machine");
        awaitOther(broker(1), "podIP", first);
        assertThat(status(broker(2), "containerStatuses/0/ready"))
                .as("broker 2 still serves")
                .isEqualTo("true");
        awaitOther(broker(2), "podIP", second);
    }

    private String eviction(int id) throws IOException {
        return cluster.write("eviction.json", """
                {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"}}""".formatted(broker(id)));
    }

    private void killBrokers() throws Exception {
        List<String> containers = List.of(container(1), container(2), container(3));
        for (String container : containers) {
            cluster.run("ctr -n k8s.io tasks kill --signal KILL " + container);
        }
        for (int id = 1; id <= 3; id++) {
            awaitOther(broker(id), "containerStatuses/0/containerID", "containerd://" + containers.get(id - 1));
        }
    }

    private void wipe() throws Exception {
        for (String pod : combined ? List.of(broker(2)) : List.of("prod-controller-101", broker(2))) {
            String address = status(pod, "podIP");
            cluster.run("kubectl delete pvc/disk-0-" + pod + " pod/" + pod);
            awaitOther(pod, "podIP", address);
            awaitHealthy();
            assertThat(cluster.run("kubectl logs " + pod)).containsPattern("(?m)^formatted ");
        }
    }

    private void renew() throws Exception {
        List<String> containers = cluster.get(PODS).findValuesAsText("containerID");
        Issued renewed = writeCertificate();
        for (JsonNode pod : cluster.get(PODS + "?labelSelector=tidemark/set").path("items")) {
            String name = pod.at("/metadata/name").asText();
            Awaitility.await("the new certificate of " + name).until(() -> {
                try (SSLSocket socket = (SSLSocket) cluster.tls()
                        .getSocketFactory()
                        .createSocket(pod.at("/status/podIP").asText(), name.contains("broker") ? 9092 : 10092)) {
                    return socket.getSession().getPeerCertificates()[0].equals(renewed.certificate());
                }
            });
        }
        assertThat(cluster.get(PODS).findValuesAsText("containerID")).isEqualTo(containers);
    }

    /** The check and the bundle reach all nodes from one pod. They find no danger but the shared machine. */
    private void check() throws Exception {
        String nodeFile = " --node-file /tmp/tidemark/node.properties";
        String report =
                cluster.attempt(tidemark(1) + "cluster check --all" + nodeFile).output();
        cluster.write("log/check.log", report);
        assertThat(report).doesNotContain("not examined").contains("one machine");
        if (cluster.limits) {
            assertThat(report).contains("the cgroup allows 2.0 GiB");
            assertThat(cluster.get(PODS).findValuesAsText("reason")).doesNotContain("OOMKilled");
        }
        String bundle = cluster.run(tidemark(1) + "cluster bundle /tmp/bundle.zip" + nodeFile);
        cluster.write("log/bundle.log", bundle);
        assertThat(cluster.run(tidemark(1) + "metadata show inside-0 --bundle /tmp/bundle.zip"))
                .contains("inside");
        cluster.run("kubectl exec " + broker(1) + " -- rm /tmp/bundle.zip");
    }

    private Issued writeCertificate() throws Exception {
        Issued issued = cluster.issuer.issue(
                "tidemark", Kubernetes.inAYear(), List.of("*" + DOMAIN, SERVICE, Kubernetes.MACHINE));
        cluster.write("tls.key", issued.keyPem());
        cluster.write("tls.crt", Issued.pem(issued.certificate()));
        String secret = cluster.run(
                "kubectl create secret generic tls --from-file=tls.key,tls.crt,ca.crt --dry-run=client -o yaml");
        cluster.run("kubectl apply --validate=false -f", cluster.write("secret.yaml", secret));
        return issued;
    }

    private void scale() throws Exception {
        String upgrade = "helm upgrade prod --reuse-values --set brokers=";
        String revision = cluster.run(upgrade + 4, chart).replaceAll("(?s).*REVISION: (\\d+).*", "$1");
        // The balancer waits for five minutes if an earlier step has restarted a broker.
        awaitReplicasOnFourth(true, Duration.ofMinutes(8));
        Run refused = cluster.attempt(upgrade + 3, chart);
        assertThat(refused.status()).isNotZero();
        assertThat(refused.output()).contains("tidemark retire 4");
        assertThat(cluster.attempt("helm rollback prod 1").output()).contains("tidemark retire 4");
        // Helm leaves a refused rollback pending, and takes no upgrade until another one has passed.
        cluster.run("helm rollback prod " + revision);
        cluster.run(tidemark(4) + "retire 4");
        awaitReplicasOnFourth(false, Duration.ofMinutes(4));
        cluster.awaitSuccess(tidemark(1) + "retire --check-all-but 1,2,3");
        cluster.run(upgrade + 3, chart);
        assertThat(cluster.run(tidemark(1) + "retire 4 --wait")).contains("unregistered");
        cluster.run("kubectl delete pvc disk-0-" + broker(4));
    }

    private void awaitReplicasOnFourth(boolean any, Duration limit) {
        try (Admin admin = Admin.create(client(SERVICE + ":9092"))) {
            Awaitility.await("replicas on broker 4: " + any)
                    .atMost(limit)
                    .until(() -> partitions(admin)
                                    .flatMap(partition -> partition.isr().stream())
                                    .anyMatch(node -> node.id() == 4)
                            == any);
        }
    }

    private static Stream<TopicPartitionInfo> partitions(Admin admin) throws Exception {
        return admin.describeTopics(List.of("inside", "outside")).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream());
    }

    /** Returns a broker that leads a partition. One that has just restarted may lead none. */
    private int leader() throws Exception {
        try (Admin admin = Admin.create(client(SERVICE + ":9092"))) {
            return partitions(admin).findFirst().orElseThrow().leader().id();
        }
    }

    private void awaitHealthy() {
        Awaitility.await("ready pods")
                .untilAsserted(() -> assertThat(cluster.get(PODS + "?labelSelector=tidemark/set")
                                .findValuesAsText("ready"))
                        .hasSize(combined ? 3 : 6)
                        .containsOnly("true"));
        cluster.awaitSuccess(tidemark(1) + "cluster health --node-file /tmp/tidemark/node.properties");
    }

    private void awaitOther(String pod, String field, String old) {
        Awaitility.await("another " + field + " of " + pod)
                .until(() -> !List.of("", old).contains(status(pod, field)));
    }

    private String status(String pod, String field) throws Exception {
        return cluster.get(PODS + "/" + pod).at("/status/" + field).asText();
    }

    private String container(int id) throws Exception {
        return status(broker(id), "containerStatuses/0/containerID").replace("containerd://", "");
    }

    private String broker(int id) {
        return (combined ? "prod-node-" : "prod-broker-") + id;
    }

    private String tidemark(int broker) {
        return "kubectl exec " + broker(broker) + " -- timeout 120 tidemark ";
    }

    private Map<String, Object> client(String address) {
        return Map.of(
                "bootstrap.servers",
                address,
                "security.protocol",
                secured ? "SASL_SSL" : "PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                ScramLoginModule.class.getName() + " required username=admin password='" + PASSWORD + "';",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                cluster.folder + "/ca.crt");
    }
}
