package io.tidemark.tool.secure;

import com.google.common.base.Splitter;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The folder of one node's keys, as its machine has it now.
 *
 * @param target where changed files go: the folder itself, or one that the script then sends to the machine
 */
record NodeFolder(ClusterNode node, Map<String, String> files, Path target) {
    static final String KEY = "node.pem";
    static final String TRUST = "nodes-ca.pem";
    static final String CLIENTS_TRUST = "clients-ca.pem";
    static final String TOKEN = "health.token";
    static final String OPERATORS = "operators";

    /** Reads the folder of a node of this machine. */
    static NodeFolder read(ClusterNode node, Path folder) throws IOException {
        Map<String, String> files = new HashMap<>();
        for (String name : List.of(KEY, TRUST, CLIENTS_TRUST, TOKEN, OPERATORS)) {
            if (Files.exists(folder.resolve(name))) {
                files.put(name, Files.readString(folder.resolve(name), StandardCharsets.ISO_8859_1));
            }
        }
        return new NodeFolder(node, files, folder);
    }

    /**
     * Reads what the node's machine has answered; empty if it has not. The file {@code HOST.answer} has lines
     * {@code ID/FILE:TEXT} without the private keys, and a last line {@code end}.
     */
    static Optional<NodeFolder> answered(ClusterNode node, Path exchange) throws IOException {
        Path answer = exchange.resolve(node.host() + ".answer");
        List<String> lines = Files.exists(answer) ? Files.readAllLines(answer, StandardCharsets.ISO_8859_1) : List.of();
        if (!lines.contains("end")) {
            return Optional.empty();
        }
        String prefix = node.name().name() + "/";
        Map<String, String> files = new HashMap<>();
        for (String line : lines) {
            List<String> parts = Splitter.on(':').limit(2).splitToList(line);
            if (line.startsWith(prefix) && parts.size() == 2) {
                files.merge(parts.get(0).substring(prefix.length()), parts.get(1) + "\n", String::concat);
            }
        }
        return Optional.of(
                new NodeFolder(node, files, exchange.resolve(node.name().name())));
    }

    String text(String name) {
        return files.getOrDefault(name, "");
    }

    Optional<X509Certificate> certificate() {
        return Pem.certificates(text(KEY)).stream().findFirst();
    }

    /** Returns the issuers of nodes in the trust store, without those of operators' identities. */
    List<X509Certificate> issuers() {
        return Pem.certificates(text(TRUST)).stream()
                .filter(certificate -> Issuers.numberOf(certificate) > 0)
                .toList();
    }

    /** Leaves an equal file alone, because a node reads every file again that was replaced. */
    void put(String name, String text) throws IOException {
        if (!text.equals(text(name))) {
            SecretFile.write(target.resolve(name), text);
            files.put(name, text);
        }
    }

    @Override
    public String toString() {
        return node.name().toString();
    }
}
