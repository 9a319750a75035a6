package io.tidemark.tools.secure;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.tidemark.node.ClusterCommand;
import io.tidemark.tls.Issued;
import io.tidemark.tls.Issuer;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Keeps the issuers of a cluster: one for nodes and operators, and one for clients (U4.1). Each generation of the two
 * has a numbered folder. There are two generations only while the issuers are being replaced (U7.2).
 */
final class Issuers {
    private static final Duration LIFE = Duration.ofDays(3_650);
    private static final String STAGE = "stage";

    private final Path directory;

    Issuers(Path directory) {
        this.directory = directory;
    }

    /** The holders that an issuer certifies. */
    enum Kind {
        NODES,
        CLIENTS;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The stages of a generation, in their order. */
    enum Stage {
        /** The trust stores have it, but a node may not have read them yet. */
        ADDED,
        /** All nodes trust it, so it signs for clients. */
        TRUSTED,
        /** All clients trust it, so it signs for nodes too. */
        SIGNING,
        /** The trust stores do not have it any more. */
        RETIRED
    }

    /** The issuers of nodes and of clients that were created together. */
    record Generation(int number, Stage stage, Path folder) {
        Issuer issuer(Kind kind) throws IOException {
            return new Issuer(Issued.read(folder.resolve(kind.word() + ".pem")));
        }

        void enter(Stage next) throws IOException {
            SecretFile.write(folder.resolve(STAGE), next + "\n");
        }

        void delete() throws IOException {
            Files.delete(folder.resolve(STAGE));
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    /** Returns the generations, the newest first. A folder without a stage is left from an interruption. */
    List<Generation> all() throws IOException {
        List<Generation> all = new ArrayList<>();
        for (Path folder : KeyFolder.children(directory)) {
            if (Files.exists(folder.resolve(STAGE))) {
                all.add(new Generation(
                        Integer.parseInt(folder.getFileName().toString()),
                        Stage.valueOf(Files.readString(folder.resolve(STAGE)).strip()),
                        folder));
            }
        }
        all.sort(Comparator.comparingInt(Generation::number).reversed());
        return all;
    }

    /** Creates the next generation. The first one signs at once, since no node trusts another. */
    void add() throws IOException {
        List<Generation> before = all();
        int number = before.isEmpty() ? 1 : before.get(0).number() + 1;
        Generation next = new Generation(
                number, before.isEmpty() ? Stage.SIGNING : Stage.ADDED, directory.resolve(Integer.toString(number)));
        // The time tells the issuers of different clusters apart, in a trust store and in messages.
        Instant now = Instant.now();
        for (Kind kind : Kind.values()) {
            Issuer.create("Tidemark " + kind.word() + " " + number + " " + now.getEpochSecond(), now.plus(LIFE))
                    .own()
                    .writePem(next.folder().resolve(kind.word() + ".pem"));
        }
        next.enter(next.stage());
    }

    Issuer signer(Kind kind) throws IOException {
        for (Generation generation : all()) {
            if (generation.stage() == Stage.SIGNING || (kind == Kind.CLIENTS && generation.stage() == Stage.TRUSTED)) {
                return generation.issuer(kind);
            }
        }
        throw new SecureException("there is no issuer in " + directory + "; run this command on the machine where "
                + ClusterCommand.of("secure") + " ran");
    }

    /** Returns a trust store in PEM. */
    String trust(Kind kind) throws IOException {
        StringBuilder pem = new StringBuilder();
        for (Generation generation : all()) {
            if (generation.stage() != Stage.RETIRED) {
                pem.append(Issued.pem(generation.issuer(kind).own().certificate()));
            }
        }
        return pem.toString();
    }
}
