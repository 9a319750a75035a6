package io.tidemark.tool.secure;

import com.google.common.base.Splitter;
import io.tidemark.config.SavedText;
import io.tidemark.tls.Issued;
import io.tidemark.tls.Issuer;
import io.tidemark.tls.NodeName;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The content of the one file that an operator needs (U7.6): the cluster's issuers, or an identity without them.
 *
 * @param issuers none in an identity
 * @param identity null beside issuers, which issue one
 * @param trusted the issuers of the nodes' certificates
 */
record Secret(String clusterId, Issuers issuers, Issued identity, List<X509Certificate> trusted) {
    /** The operator's name of everybody who has the issuers. */
    static final String OWNER = "admin";

    private static final String CLUSTER = "cluster.id";
    private static final String GENERATIONS = "issuers";
    private static final Splitter WORDS = Splitter.on(' ').omitEmptyStrings();

    static Secret of(String clusterId, Issuers issuers) {
        return new Secret(clusterId, issuers, null, issuers.trusted(Issuers.Kind.NODES));
    }

    boolean issues() {
        return identity == null;
    }

    /** Returns the NAME of operator-NAME. */
    String operator() {
        return issues()
                ? OWNER
                : NodeName.of(identity.certificate(), null).orElseThrow().name();
    }

    static Secret read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new SecureException(
                    "the secret " + file + " is not a regular file; save it in one, with the mode 600");
        }
        Optional<String> open = SecretFile.problem(file);
        if (open.isPresent()) {
            throw new SecureException(open.get());
        }
        try {
            return parse(SavedText.properties(file));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new SecureException(
                    "cannot use the secret " + file + " (" + e.getMessage() + "); copy it from your vault again", e);
        }
    }

    private static Secret parse(Map<String, String> lines) throws GeneralSecurityException {
        String clusterId = value(lines, CLUSTER);
        if (lines.containsKey("identity.key")) {
            List<X509Certificate> trusted = new ArrayList<>();
            for (String word : WORDS.split(value(lines, "trusted"))) {
                trusted.add(Pem.certificate(word));
            }
            return new Secret(clusterId, Issuers.NONE, issued(lines, "identity"), trusted);
        }
        List<Issuers.Generation> all = new ArrayList<>();
        for (String number : WORDS.split(value(lines, GENERATIONS))) {
            all.add(new Issuers.Generation(
                    Integer.parseInt(number),
                    Issuers.Stage.valueOf(value(lines, number + ".stage")),
                    new Issuer(issued(lines, number + ".nodes")),
                    new Issuer(issued(lines, number + ".clients"))));
        }
        return of(clusterId, new Issuers(all));
    }

    private static Issued issued(Map<String, String> lines, String name) throws GeneralSecurityException {
        Issued issued = new Issued(
                KeyFactory.getInstance("EC")
                        .generatePrivate(
                                new PKCS8EncodedKeySpec(Base64.getDecoder().decode(value(lines, name + ".key")))),
                Pem.certificate(value(lines, name + ".certificate")));
        if (!OperatorList.isSigned(name, OperatorList.sign(name, issued.key()), issued.certificate())) {
            throw new IllegalArgumentException(name + ".key does not fit its certificate");
        }
        return issued;
    }

    private static String value(Map<String, String> lines, String key) {
        String value = lines.getOrDefault(key, "");
        if (value.isEmpty()) {
            throw new IllegalArgumentException("it lacks the line " + key);
        }
        return value;
    }

    /** Reads the folder in which Tidemark 0.5 has kept the issuers; empty if it has none. */
    static Optional<Secret> inFolder(String clusterId, Path issuers) throws IOException {
        List<Issuers.Generation> all = new ArrayList<>();
        for (Path folder : KeyFolder.children(issuers)) {
            if (Files.exists(folder.resolve("stage"))) {
                all.add(new Issuers.Generation(
                        Integer.parseInt(folder.getFileName().toString()),
                        Issuers.Stage.valueOf(
                                Files.readString(folder.resolve("stage")).strip()),
                        new Issuer(Issued.read(folder.resolve("nodes.pem"))),
                        new Issuer(Issued.read(folder.resolve("clients.pem")))));
            }
        }
        return all.stream().anyMatch(generation -> generation.stage() == Issuers.Stage.SIGNING)
                ? Optional.of(of(clusterId, new Issuers(all)))
                : Optional.empty();
    }

    String text() {
        StringBuilder text = new StringBuilder(
                issues()
                        ? "# The secret of a Tidemark cluster: its holder can do everything. Keep it in a vault.\n"
                        : "# The identity of the operator " + operator() + " of a Tidemark cluster. Keep it secret.\n");
        text.append(line(CLUSTER, clusterId));
        if (!issues()) {
            return text
                    + lines("identity", identity)
                    + line("trusted", trusted.stream().map(Pem::word).collect(Collectors.joining(" ")));
        }
        text.append(line(
                GENERATIONS,
                issuers.all().stream().map(one -> "" + one.number()).collect(Collectors.joining(" "))));
        for (Issuers.Generation generation : issuers.all()) {
            text.append(line(generation.number() + ".stage", generation.stage().name()));
            for (Issuers.Kind kind : Issuers.Kind.values()) {
                text.append(lines(
                        generation.number() + "." + kind.word(),
                        generation.issuer(kind).own()));
            }
        }
        return text.toString();
    }

    private static String lines(String name, Issued issued) {
        return line(
                        name + ".key",
                        Base64.getEncoder().encodeToString(issued.key().getEncoded()))
                + line(name + ".certificate", Pem.word(issued.certificate()));
    }

    private static String line(String key, String value) {
        return key + "=" + value + "\n";
    }

    @Override
    public String toString() {
        return "the secret of " + clusterId;
    }
}
