package io.tidemark.tool.secure;

import io.tidemark.tls.Issued;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Converts between certificates and text. */
final class Pem {
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----");

    private Pem() {}

    /** Returns the certificates in the text, also expired ones. A damaged one counts as missing, and is made again. */
    static List<X509Certificate> certificates(String text) {
        List<X509Certificate> all = new ArrayList<>();
        for (Matcher block = BLOCK.matcher(text); block.find(); ) {
            try {
                all.add(certificate(block.group(1)));
            } catch (CertificateException | IllegalArgumentException damaged) {
                // The others still count.
            }
        }
        return all;
    }

    static X509Certificate certificate(String base64) throws CertificateException {
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(
                        new ByteArrayInputStream(Base64.getMimeDecoder().decode(base64)));
    }

    /** Returns the certificate in Base64, on one line. */
    static String word(X509Certificate certificate) {
        return Issued.pem(certificate).replaceAll("-----[^-]+-----|\n", "");
    }

    static String of(List<X509Certificate> certificates) {
        return certificates.stream().map(Issued::pem).collect(Collectors.joining());
    }
}
