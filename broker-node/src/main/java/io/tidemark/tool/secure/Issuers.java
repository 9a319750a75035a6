package io.tidemark.tool.secure;

import io.tidemark.tls.Issuer;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The issuers of a cluster: one for nodes and operators, and one for clients (U4.1). There are two generations of them
 * only while they are being replaced (U7.2).
 *
 * @param all the newest first
 */
record Issuers(List<Generation> all) {
    static final Issuers NONE = new Issuers(List.of());

    private static final Duration LIFE = Duration.ofDays(3_650);
    private static final Pattern OF_NODES = Pattern.compile("CN=Tidemark nodes (\\d{1,9}) \\d+");

    Issuers {
        all = all.stream()
                .sorted(Comparator.comparingInt(Generation::number).reversed())
                .toList();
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
    record Generation(int number, Stage stage, Issuer nodes, Issuer clients) {
        static Generation create(int number, Stage stage) {
            // The time tells the issuers of different clusters apart, in a trust store and in messages.
            Instant now = Instant.now();
            String end = " " + number + " " + now.getEpochSecond();
            return new Generation(
                    number,
                    stage,
                    Issuer.create("Tidemark nodes" + end, now.plus(LIFE)),
                    Issuer.create("Tidemark clients" + end, now.plus(LIFE)));
        }

        Issuer issuer(Kind kind) {
            return kind == Kind.NODES ? nodes : clients;
        }

        X509Certificate certificate(Kind kind) {
            return issuer(kind).own().certificate();
        }

        private Generation in(Stage next) {
            return new Generation(number, next, nodes, clients);
        }
    }

    /** Returns the generation of an issuer of nodes; 0 for any other certificate. */
    static int numberOf(X509Certificate certificate) {
        Matcher name = OF_NODES.matcher(certificate.getSubjectX500Principal().getName());
        return name.matches() ? Integer.parseInt(name.group(1)) : 0;
    }

    static boolean signed(X509Certificate issuer, X509Certificate certificate) {
        return issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    Generation newest() {
        return all.get(0);
    }

    Issuers withNext() {
        return new Issuers(Stream.concat(all.stream(), Stream.of(Generation.create(newest().number() + 1, Stage.ADDED)))
                .toList());
    }

    Issuers withNewestIn(Stage stage) {
        return new Issuers(
                Stream.concat(Stream.of(newest().in(stage)), all.stream().skip(1))
                        .toList());
    }

    Issuers withOlderRetired() {
        return new Issuers(Stream.concat(
                        Stream.of(newest()), all.stream().skip(1).map(old -> old.in(Stage.RETIRED)))
                .toList());
    }

    Issuer signer(Kind kind) {
        return all.stream()
                .filter(one -> one.stage() == Stage.SIGNING || (kind == Kind.CLIENTS && one.stage() == Stage.TRUSTED))
                .findFirst()
                .orElseThrow()
                .issuer(kind);
    }

    /** Returns the issuers that belong into a trust store. */
    List<X509Certificate> trusted(Kind kind) {
        return all.stream()
                .filter(generation -> generation.stage() != Stage.RETIRED)
                .map(generation -> generation.certificate(kind))
                .toList();
    }
}
