package io.tidemark.tool.secure;

import com.google.common.hash.Hashing;
import io.tidemark.tls.Issued;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Lists the identities that were added, and the identities and health tokens that were withdrawn (U7.7). Each node's
 * folder has a copy. Lines are only added, and copies are united, so an old copy cannot undo a withdrawal.
 *
 * <pre>
 * operator CERTIFICATE SIGNATURE   the issuer of one identity, signed by the nodes' issuer
 * withdrawn DIGEST                 the SHA-256 of such a certificate, or of a token
 * </pre>
 */
final class OperatorList {
    private static final String ISSUER = "Tidemark operator ";
    private static final Pattern SUBJECT = Pattern.compile("CN=" + ISSUER + "(\\S+) \\d+");
    private static final Pattern ADDED = Pattern.compile("operator (\\S+) (\\S+)");
    private static final String ALGORITHM = "SHA256withECDSA";

    private final Set<String> lines = new TreeSet<>();

    /** One identity. The key of its issuer was thrown away after one certificate. */
    record Entry(String name, X509Certificate issuer, String signature, boolean withdrawn) {
        Instant expires() {
            return issuer.getNotAfter().toInstant();
        }
    }

    static String issuerName(String operator, Instant now) {
        return ISSUER + operator + " " + now.toEpochMilli();
    }

    static boolean isIssuerOfIdentity(String subject) {
        return SUBJECT.matcher(subject).matches();
    }

    void unite(String copy) {
        copy.lines().map(String::strip).filter(line -> !line.isEmpty()).forEach(lines::add);
    }

    void add(X509Certificate issuer, Issued nodesIssuer) {
        String word = Pem.word(issuer);
        lines.add("operator " + word + " " + sign(word, nodesIssuer.key()));
    }

    void withdraw(Entry identity) {
        withdraw(Pem.word(identity.issuer()));
    }

    void withdraw(String word) {
        lines.add(withdrawal(word));
    }

    boolean isWithdrawn(String word) {
        return lines.contains(withdrawal(word));
    }

    private static String withdrawal(String word) {
        return "withdrawn " + Hashing.sha256().hashString(word, StandardCharsets.UTF_8);
    }

    List<Entry> all() {
        List<Entry> all = new ArrayList<>();
        lines.forEach(line -> entry(line).ifPresent(all::add));
        return all;
    }

    private Optional<Entry> entry(String line) {
        Matcher added = ADDED.matcher(line);
        if (!added.matches()) {
            return Optional.empty();
        }
        try {
            X509Certificate issuer = Pem.certificate(added.group(1));
            Matcher subject = SUBJECT.matcher(issuer.getSubjectX500Principal().getName());
            return subject.matches()
                    ? Optional.of(new Entry(subject.group(1), issuer, added.group(2), isWithdrawn(Pem.word(issuer))))
                    : Optional.empty();
        } catch (GeneralSecurityException | IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    /**
     * Returns the identities that nodes with these issuers accept. The signature keeps the intruder of one machine from
     * adding an identity to all, and ends an identity together with its issuers.
     */
    List<Entry> valid(List<X509Certificate> issuers) {
        return all().stream()
                .filter(entry -> !entry.withdrawn()
                        && issuers.stream()
                                .anyMatch(issuer -> isSigned(Pem.word(entry.issuer()), entry.signature(), issuer)))
                .toList();
    }

    String text() {
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }

    static String sign(String text, PrivateKey key) {
        try {
            Signature signer = Signature.getInstance(ALGORITHM);
            signer.initSign(key);
            signer.update(text.getBytes(StandardCharsets.UTF_8));
            return Base64.getEncoder().encodeToString(signer.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(e);
        }
    }

    static boolean isSigned(String text, String signature, X509Certificate by) {
        try {
            Signature verifier = Signature.getInstance(ALGORITHM);
            verifier.initVerify(by.getPublicKey());
            verifier.update(text.getBytes(StandardCharsets.UTF_8));
            return verifier.verify(Base64.getDecoder().decode(signature));
        } catch (GeneralSecurityException | IllegalArgumentException damaged) {
            return false;
        }
    }
}
