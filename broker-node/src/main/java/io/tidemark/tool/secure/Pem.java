package io.tidemark.tool.secure;

import io.tidemark.tls.Issued;
import io.tidemark.tls.PemText;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/** Converts between certificates and text. */
final class Pem {
    private Pem() {}

    /** Returns the certificates in the text, also expired ones. A damaged one counts as missing, and is made again. */
    static List<X509Certificate> certificates(String text) {
        List<X509Certificate> all = new ArrayList<>();
        for (byte[] block : PemText.blocks(text, "CERTIFICATE")) {
            try {
                all.add(decode(block));
            } catch (CertificateException damaged) {
                // The others still count.
            }
        }
        return all;
    }

    static X509Certificate certificate(String base64) throws CertificateException {
        return decode(Base64.getMimeDecoder().decode(base64));
    }

    private static X509Certificate decode(byte[] encoded) throws CertificateException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
    }

    /** Returns the certificate in Base64, on one line. */
    static String word(X509Certificate certificate) {
        try {
            return Base64.getEncoder().encodeToString(certificate.getEncoded());
        } catch (CertificateException e) {
            throw new IllegalArgumentException(e);
        }
    }

    static String of(List<X509Certificate> certificates) {
        return certificates.stream().map(Issued::pem).collect(Collectors.joining());
    }
}
