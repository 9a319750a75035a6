package io.tidemark.tool.secure;

import io.tidemark.node.ProcessStart;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Finds and writes the file with a cluster's secret (U7.6). */
final class SecretPlace {
    @Option(names = "--secret", required = true)
    private Path file;

    @Option(names = "--secret-named", description = "the inventory or TIDEMARK_SECRET names the file")
    private boolean named;

    @Option(names = "--cluster-id", required = true)
    private String clusterId;

    @Option(names = "--package", required = true, description = "the installation, into which no key is written")
    private Path installation;

    Path file() {
        return file;
    }

    boolean named() {
        return named;
    }

    String clusterId() {
        return clusterId;
    }

    /** Returns the secret; empty if its file is missing. Refuses that of another cluster. */
    Optional<Secret> read() throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Secret secret = Secret.read(file);
        if (!secret.clusterId().equals(clusterId)) {
            throw new SecureException("the secret " + file + " belongs to the cluster " + secret.clusterId()
                    + ", and this is " + clusterId + "; name this cluster's file in the inventory's line secret, or in"
                    + " TIDEMARK_SECRET. A new cluster needs the name of a file that does not exist");
        }
        return Optional.of(secret);
    }

    SecureException missing() {
        return new SecureException("the cluster's secret " + file + " is missing; copy it from your vault, or name its"
                + " file in TIDEMARK_SECRET."
                + (named ? "" : " If Tidemark 0.5 has secured the cluster, name its folder data/NAME with --data.")
                + " If it is lost, see docs/operating/operators.md#a-lost-secret");
    }

    /** Writes through a symbolic link, so that the file that a team keeps does not stay behind. */
    void write(Secret secret, Path to) throws IOException {
        Path existing = to.toAbsolutePath().normalize();
        Path wanted = existing;
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        Path real = existing.toRealPath().resolve(existing.relativize(wanted));
        Path own = installation.toRealPath();
        boolean isHome = Path.of(System.getenv().getOrDefault("HOME", "")).startsWith(own);
        if (real.startsWith(own) && !isHome) {
            throw new SecureException(to + " is inside Tidemark's own folder " + installation
                    + ", which is copied and replaced; name a file elsewhere");
        }
        try {
            SecretFile.write(real, secret.text());
        } catch (IOException e) {
            throw new SecureException(
                    "cannot write " + to + " (" + ProcessStart.reason(e) + "); name a file in a folder of your own", e);
        }
    }
}
