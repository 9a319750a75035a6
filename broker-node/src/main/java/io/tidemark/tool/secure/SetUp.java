package io.tidemark.tool.secure;

import io.tidemark.node.OwnAdmin;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringSerializer;

/** Creates the first administrator of a running cluster, and proves that the cluster is secured (U7.1). */
final class SetUp {
    /** This file in the operator's folder says that the issuers are new, and admin's password is not yet. */
    static final String RENEW_ADMIN = "renew-admin";

    private static final String TOPIC = "tidemark-secure-proof";
    private static final int SEND_MS = 30_000;

    private final Keyring keyring;
    private final KeyFolder folder;
    private final Admin admin;
    private final PrintStream out;

    /** @param admin a client with the rights of a super user */
    SetUp(Keyring keyring, Admin admin, PrintStream out) {
        this.keyring = keyring;
        this.folder = keyring.folder();
        this.admin = admin;
        this.out = out;
    }

    void run() throws IOException {
        deleteImpostors();
        boolean renew = Files.exists(folder.file(RENEW_ADMIN));
        out.println(new Users(keyring, admin).add(Users.ADMIN, new Rights(), false, renew));
        Files.deleteIfExists(folder.file(RENEW_ADMIN));
        createTopic();
        try {
            prove();
        } finally {
            deleteTopic();
        }
    }

    void deleteImpostors() {
        Users users = new Users(keyring, admin);
        for (String name : users.impostors()) {
            users.deletePassword(name);
            out.println("deleted the password of " + name + ": the name is reserved for nodes, operators or strangers");
        }
    }

    private void createTopic() {
        try {
            Requests.answer(admin.createTopics(
                            List.of(new NewTopic(TOPIC, 1, (short) 1).configs(Map.of("min.insync.replicas", "1"))))
                    .all());
        } catch (TopicExistsException e) {
            // An interrupted run has left it.
        }
    }

    private void deleteTopic() {
        new OwnAdmin(admin).forgoUndo(TOPIC).join();
        try {
            Requests.answer(admin.deleteTopics(List.of(TOPIC)).all());
        } catch (KafkaException e) {
            out.println("the topic " + TOPIC + " stays: " + e.getMessage());
        }
    }

    private void prove() throws IOException {
        ClientFiles files = folder.user(Users.ADMIN);
        send(files.hasPassword() ? files.java() : folder.operatorSettings());
        out.println("a message of " + (files.hasPassword() ? "admin" : "the operator") + " has passed");
        Path key = folder.file("nobody.pem");
        keyring.issueToClient("nobody", Duration.ofHours(1), key);
        Map<String, String> nobody = folder.withCertificate(key);
        nobody.put("bootstrap.servers", ClusterNode.bootstrap(folder.nodes(), ClusterNode.CERTIFICATES));
        try {
            send(nobody);
            throw new SecureException("a message of a user without rights has passed: remove"
                    + " allow.everyone.if.no.acl.found from the inventory, and the ACLs that allow User:* to write");
        } catch (TopicAuthorizationException e) {
            out.println("a message of nobody, who has a certificate and no rights, was refused");
        } finally {
            Files.delete(key);
        }
    }

    private static void send(Map<String, String> client) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.putAll(Map.of(
                "client.id",
                "cluster.sh",
                "enable.idempotence",
                false,
                "max.block.ms",
                SEND_MS,
                "request.timeout.ms",
                SEND_MS / 3,
                "delivery.timeout.ms",
                SEND_MS));
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            Requests.answer(producer.send(new ProducerRecord<>(TOPIC, "proof")));
        }
    }
}
