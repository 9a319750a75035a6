package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.server.ProcessCluster.Run;
import io.tidemark.tls.TestIssuer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files and variables of secured Kafka nodes start as they are (U4.12). */
@Tag("long")
class SecuredFilesTest {
    private static final String NODE_WITHOUT_LOGIN = """
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@127.0.0.1:PORT-0
            controller.listener.names=CONTROLLER
            log.dirs=DIRECTORY
            listeners=INNER://127.0.0.1:PORT-1,CONTROLLER://127.0.0.1:PORT-0
            inter.broker.listener.name=INNER
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            """;
    private static final String NODE = NODE_WITHOUT_LOGIN + """
            sasl.enabled.mechanisms=PLAIN
            sasl.mechanism.inter.broker.protocol=PLAIN
            """;
    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\" password=\"hunter2\" user_admin=\"hunter2\";";
    private static final Map<String, String> SASL =
            Map.of("security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN", "sasl.jaas.config", LOGIN);

    @TempDir
    private Path folder;

    private NodeScripts scripts;

    @BeforeEach
    void ports() throws IOException {
        scripts = new NodeScripts(folder);
    }

    @AfterEach
    void stop() throws InterruptedException {
        scripts.close();
    }

    private String tidemark(int status, Object... words) throws Exception {
        Run run = scripts.run(Map.of(), Stream.of(words).map(String::valueOf).toArray(String[]::new));
        assertThat(run.status()).as(run.output()).isEqualTo(status);
        return run.output();
    }

    private Path start(String name, String text, Map<String, String> environment) throws Exception {
        Path file = scripts.file(name, text);
        tidemark(0, "format", "-t", "kafka_cluster", "-c", file);
        scripts.start(name, environment);
        return file;
    }

    private Admin admin(String kind, int port, Map<String, String> login) {
        Map<String, Object> all = new HashMap<>(login);
        all.put("bootstrap." + kind, "127.0.0.1:" + scripts.port(port));
        return Admin.create(all);
    }

    private void refusesKafkaClientsAtTheController(Map<String, String> login) {
        try (Admin admin = admin("controllers", 0, login)) {
            assertThatThrownBy(() -> admin.describeMetadataQuorum().quorumInfo().get(20, TimeUnit.SECONDS))
                    .hasMessageContaining("--bootstrap-server");
        }
    }

    private static Path readable(Path file) throws IOException {
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }

    @Test
    @SuppressWarnings("BanJNDI") // the address is that of this test's own node
    void unitWithJaasFileJmxAndAPlainControllersPort() throws Exception {
        Path jaas = readable(Files.writeString(folder.resolve("jaas.conf"), "KafkaServer { " + LOGIN + " };"));
        Path log4j = Files.writeString(folder.resolve("log4j.properties"), """
                log4j.rootLogger=INFO, file
                log4j.appender.file=org.apache.log4j.DailyRollingFileAppender
                log4j.appender.file.File=${kafka.logs.dir}/server.log
                log4j.appender.file.layout=org.apache.log4j.PatternLayout
                """);
        Path file = start(
                "unit",
                NODE
                        + "listener.security.protocol.map=INNER:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT\nsuper.users=User:admin;User:ANONYMOUS",
                Map.of(
                        "KAFKA_OPTS",
                        "-Djava.security.auth.login.config=" + jaas,
                        "KAFKA_HEAP_OPTS",
                        "-Xmx6g",
                        "JMX_PORT",
                        "" + scripts.port(2),
                        "KAFKA_LOG4J_OPTS",
                        "-Dlog4j.configuration=file:" + log4j,
                        "KAFKA_LOG4J_LOGGERS",
                        "io.tidemark.broker.net=ERROR,kafka.controller=INFO"));
        assertThat(folder.resolve("unit.out"))
                .content()
                .contains("plain port", "chmod 600 " + jaas, "no logger kafka.controller")
                .doesNotContain("hunter2");
        try (JMXConnector jmx = JMXConnectorFactory.connect(
                new JMXServiceURL("service:jmx:rmi:///jndi/rmi://127.0.0.1:" + scripts.port(2) + "/jmxrmi"))) {
            assertThat((String[]) jmx.getMBeanServerConnection()
                            .getAttribute(new ObjectName("java.lang:type=Runtime"), "InputArguments"))
                    .contains("-Xmx6g", "-XX:+UseG1GC");
        }
        refusesKafkaClientsAtTheController(Map.of());
        assertThat(folder.resolve("unit-logs/server.log")).content().contains("--bootstrap-server");
        assertThat(tidemark(0, "cluster", "health", "--node-file", file))
                .contains("healthy", "warning: node 1: authorizer.class.name");
        assertThat(tidemark(1, "topic", "list", "-b", "127.0.0.1:" + scripts.port(1)))
                .contains("wants a login");
        try (Admin admin = admin("servers", 1, SASL)) {
            assertThat(admin.describeCluster().clusterId().get()).isEqualTo("kafka_cluster");
            assertThat(levels(admin, OpType.SET, "io.tidemark", "DEBUG")).containsExactly("DEBUG", "ERROR");
            assertThat(levels(admin, OpType.DELETE, "io.tidemark", "")).containsExactly("INFO", "ERROR");
            assertThatThrownBy(() -> levels(admin, OpType.SET, "root", "LOUD")).hasMessageContaining("no log level");
            assertThatThrownBy(() -> levels(admin, OpType.SET, "absent", "INFO"))
                    .hasMessageContaining("does not exist");
        }
    }

    /** Makes the change, and returns the levels of two loggers. */
    private static List<String> levels(Admin admin, OpType change, String logger, String level) throws Exception {
        ConfigResource loggers = new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1");
        admin.incrementalAlterConfigs(
                        Map.of(loggers, List.of(new AlterConfigOp(new ConfigEntry(logger, level), change))))
                .all()
                .get();
        Config all = admin.describeConfigs(List.of(loggers)).all().get().get(loggers);
        return Stream.of(Broker.class.getName(), "io.tidemark.broker.net")
                .map(name -> all.get(name).value())
                .toList();
    }

    @Test
    void saslOnTheControllersPortStartsAtTheSecondTry() throws Exception {
        String text = NODE
                + "listener.security.protocol.map=INNER:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT\nsuper.users=User:admin\n"
                + "ssl.cipher.suites=TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384\n"
                + "ssl.keystore.password=a\nssl.key.password=b\nssl.truststore.password=c\nlistener.name.inner.plain.sasl.jaas.config="
                + LOGIN + "\n";
        Path file = readable(scripts.file("sasl", text));
        assertThat(tidemark(1, "format", "-t", "c", "-c", file)).contains("1 problem", "tidemark certificates " + file);
        Path log4j = Files.writeString(folder.resolve("log4j2.yaml"), """
                Configuration:
                  Appenders: {File: {name: f, fileName: "${sys:kafka.logs.dir}/server.log"}}
                  Loggers: {Root: {level: INFO, AppenderRef: [{ref: f}]}}
                """);
        start(
                "sasl",
                text + tidemark(0, "certificates", file),
                Map.of("KAFKA_LOG4J_OPTS", "-Dlog4j2.configurationFile=" + log4j));
        try (Admin admin = admin("servers", 1, SASL)) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
        }
        assertThat(folder.resolve("sasl-logs/server.log")).content().contains("registered with broker epoch");
        assertThat(tidemark(0, "cluster", "--node-file", file, "health"))
                .contains("warning: node 1", "chmod 600 " + file);
        assertThat(tidemark(0, "cluster", "why", "orders-0", "--node-file", file))
                .contains("orders-0 on broker 1");
        assertThat(tidemark(1, "cluster", "safe-to-stop", "1", "--node-file", file))
                .as("as a broker too")
                .contains("orders");
    }

    /** Both certificates look like roles by chance, and none names a host. */
    @Test
    void certificateOfAnyNameIsANodesByItsRights() throws Exception {
        TestIssuer issuer = new TestIssuer("company");
        Path trust = issuer.writePem(folder.resolve("ca.pem"));
        Path key = readable(issuer.issue("controller-7").writePem(folder.resolve("one.pem")));
        Map<String, String> tls = TestIssuer.keys("", key, trust);
        tls.put("ssl.endpoint.identification.algorithm", "");
        String text = NODE_WITHOUT_LOGIN
                + "listener.security.protocol.map=INNER:SSL,CONTROLLER:SSL\nssl.client.auth=required\nsuper.users=User:CN=controller-7\n"
                + tls.entrySet().stream().map(line -> line + "\n").collect(Collectors.joining());
        Path first = start("first", text, Map.of());
        Path second = scripts.file(
                "second",
                text + "process.roles=broker\nnode.id=2\nlisteners=INNER://127.0.0.1:PORT-2\nssl.keystore.location="
                        + issuer.issue("operator-2").writePem(folder.resolve("two.pem")));
        assertThat(scripts.run(Map.of("LOG_DIR", folder.toString()), "start", second.toString())
                        .output())
                .contains("tidemark format -t");
        tidemark(0, "format", "-t", "kafka_cluster", "-c", second);
        tidemark(1, "cluster", "status", "--node-file", second);
        assertThat(scripts.log("first")).contains("User:CN=operator-2 is no node");
        tls.put("security.protocol", "SSL");
        refusesKafkaClientsAtTheController(tls);
        AclBinding right = new AclBinding(
                new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                new AccessControlEntry(
                        "User:CN=operator-2", "127.0.0.1", AclOperation.CLUSTER_ACTION, AclPermissionType.ALLOW));
        try (Admin admin = admin("servers", 1, tls)) {
            admin.createAcls(List.of(right)).all().get();
            scripts.start("second", Map.of());
            admin.createTopics(
                            List.of(new NewTopic("orders", 2, (short) 2).configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
            tls.put("bootstrap.servers", "127.0.0.1:" + scripts.port(1));
            try (KafkaProducer<String, String> producer =
                    new KafkaProducer<>(Map.copyOf(tls), new StringSerializer(), new StringSerializer())) {
                for (int partition = 0; partition < 2; partition++) {
                    assertThat(producer.send(new ProducerRecord<>("orders", partition, "k", "v"))
                                    .get()
                                    .offset())
                            .isZero();
                }
            }
            assertThat(tidemark(0, "cluster", "health", "--node-file", first))
                    .contains("2 brokers", "chmod 600 " + key);
            assertThat(tidemark(1, "topic", "list", "-b", tls.get("bootstrap.servers")))
                    .contains("speaks TLS");
            admin.deleteAcls(List.of(right.toFilter())).all().get();
            Awaitility.await("the fence of the broker without rights")
                    .atMost(ProcessCluster.PATIENCE)
                    .until(() -> admin.describeCluster().nodes().get().size() == 1);
        }
    }
}
