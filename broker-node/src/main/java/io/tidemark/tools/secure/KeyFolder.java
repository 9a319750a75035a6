package io.tidemark.tools.secure;

import io.tidemark.node.ClusterCommand;
import io.tidemark.tls.NodeName;
import io.tidemark.tls.SecretFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/**
 * The folder with the secrets of a cluster, on the operator's machine (U7.1). Each file is replaced in one step and has
 * the mode 600.
 *
 * <pre>
 * issuers/N/            the issuers' keys, which never leave this machine
 * nodes/ID/             all that one node needs; the script sends it to the node's machine
 * users/NAME/           all that the clients of one user need
 * operator.properties   the identity of the operator's tools, with operator.pem, nodes-ca.pem and health.token
 * </pre>
 */
final class KeyFolder {
    /** The life of a certificate, unless the operator chooses another. */
    static final Duration YEAR = Duration.ofDays(365);

    private static final String OPERATOR = "operator-admin";
    private static final String NODES_TRUST = "nodes-ca.pem";
    private static final String TOKEN = "health.token";
    private static final int SECRET_BYTES = 24;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path directory;
    private final List<ClusterNode> nodes;
    private final Issuers issuers;

    KeyFolder(Path directory, List<ClusterNode> nodes) {
        this.directory = directory.toAbsolutePath();
        this.nodes = List.copyOf(nodes);
        this.issuers = new Issuers(this.directory.resolve("issuers"));
    }

    List<ClusterNode> nodes() {
        return nodes;
    }

    Issuers issuers() {
        return issuers;
    }

    /** Creates whatever is missing, and keeps everything else. */
    void complete() throws IOException {
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        if (issuers.all().isEmpty()) {
            issuers.add();
        }
        if (!Files.exists(directory.resolve(TOKEN))) {
            SecretFile.write(directory.resolve(TOKEN), secret() + "\n");
        }
        writeTrust();
        for (ClusterNode node : nodes) {
            update(folderOf(node).resolve(TOKEN), Files.readString(directory.resolve(TOKEN)));
            if (!Files.exists(keyOf(node))) {
                renew(node, Instant.now().plus(YEAR));
            }
        }
        if (!Files.exists(operatorKey())) {
            renewOperator();
        }
        Map<String, String> operator = withCertificate(operatorKey());
        operator.put("health.token.file", directory.resolve(TOKEN).toString());
        update(directory.resolve("operator.properties"), ClientFiles.properties(operator));
    }

    /** Replaces the health token, of the operator and of all nodes. Returns the operator's file. */
    Path renewToken() throws IOException {
        SecretFile.write(directory.resolve(TOKEN), secret() + "\n");
        complete();
        return directory.resolve(TOKEN);
    }

    /** Writes the trust stores of the operator, of all nodes and of all users. */
    void writeTrust() throws IOException {
        String ofNodes = issuers.trust(Issuers.Kind.NODES);
        String ofClients = issuers.trust(Issuers.Kind.CLIENTS);
        update(directory.resolve(NODES_TRUST), ofNodes);
        for (ClusterNode node : nodes) {
            update(folderOf(node).resolve(NODES_TRUST), ofNodes);
            if (node.name().role() == NodeName.Role.BROKER) {
                update(folderOf(node).resolve("clients-ca.pem"), ofClients);
            }
        }
        for (ClientFiles user : users()) {
            update(user.trust(), ofNodes);
        }
    }

    void renew(ClusterNode node, Instant end) throws IOException {
        issuers.signer(Issuers.Kind.NODES)
                .issue(node.name().toString(), end, node.hosts())
                .writePem(keyOf(node));
    }

    void renewOperator() throws IOException {
        issuers.signer(Issuers.Kind.NODES)
                .issue(OPERATOR, Instant.now().plus(YEAR), List.of())
                .writePem(operatorKey());
    }

    /** Issues a certificate of the clients' issuer to {@code file}. */
    void issueToClient(String name, Duration life, Path file) throws IOException {
        issuers.signer(Issuers.Kind.CLIENTS)
                .issue(name, Instant.now().plus(life), List.of())
                .writePem(file);
    }

    Path keyOf(ClusterNode node) {
        return folderOf(node).resolve("node.pem");
    }

    private Path folderOf(ClusterNode node) {
        return directory.resolve("nodes").resolve(node.name().name());
    }

    Path operatorKey() {
        return directory.resolve("operator.pem");
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    /** Returns a client that is a super user by its certificate, and so needs no password or ACL in the cluster. */
    Admin operator() {
        if (!Files.exists(operatorKey())) {
            throw new SecureException(operatorKey() + " is missing; run this command on the machine where "
                    + ClusterCommand.of("secure") + " ran");
        }
        Map<String, String> settings = withCertificate(operatorKey());
        settings.put("bootstrap.servers", ClusterNode.bootstrap(nodes, ClusterNode.NODES));
        return Requests.admin(settings);
    }

    /** Returns the settings of a Java client with this key and certificate. */
    Map<String, String> withCertificate(Path key) {
        return ClientFiles.tls(directory.resolve(NODES_TRUST), key);
    }

    ClientFiles user(String name) {
        return new ClientFiles(name, directory.resolve("users").resolve(name), nodes);
    }

    List<ClientFiles> users() throws IOException {
        return children(directory.resolve("users")).stream()
                .map(folder -> user(folder.getFileName().toString()))
                .toList();
    }

    /** Reads the certificate of a file with a key, also if it has expired. */
    static X509Certificate certificateIn(Path file) throws IOException {
        String pem = Files.readString(file);
        byte[] rest = pem.substring(Math.max(0, pem.indexOf("-----BEGIN CERTIFICATE")))
                .getBytes(StandardCharsets.US_ASCII);
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(rest));
        } catch (CertificateException e) {
            throw new IOException("cannot read the certificate in " + file, e);
        }
    }

    /** Returns a new password or token, which needs no quoting in any file. */
    static String secret() {
        byte[] bytes = new byte[SECRET_BYTES];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Returns the folders in {@code parent}, sorted; none if it does not exist. */
    static List<Path> children(Path parent) throws IOException {
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> children = Files.list(parent)) {
            return children.filter(Files::isDirectory).sorted().toList();
        }
    }

    /** Leaves an equal file alone, because a node reads every file again that was replaced. */
    private static void update(Path file, String text) throws IOException {
        if (!Files.exists(file) || !Files.readString(file).equals(text)) {
            SecretFile.write(file, text);
        }
    }
}
