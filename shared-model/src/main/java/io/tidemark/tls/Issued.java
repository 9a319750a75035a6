package io.tidemark.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;

/** A certificate with its private key, as PEM files hold them. */
public record Issued(PrivateKey key, X509Certificate certificate) {

    /** Reads a file that {@link #writePem} has written. Throws IOException if it cannot be used. */
    public static Issued read(Path file) throws IOException {
        try {
            KeyMaterial material =
                    KeyMaterial.read(Map.of("ssl.keystore.type", "PEM", KeyMaterial.KEY_STORE, file.toString()));
            return new Issued(material.key(), material.own());
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /** Reads a PEM file that holds only certificates, such as a trust store. */
    public static List<X509Certificate> certificates(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /** Writes the key and the certificate to one file with the mode 600, and returns that file. */
    public Path writePem(Path file) throws IOException {
        SecretFile.write(file, keyPem() + pem(certificate));
        return file;
    }

    /** Returns the key in PKCS#8, not encrypted. */
    public String keyPem() {
        return PemText.of("PRIVATE KEY", key.getEncoded());
    }

    public static String pem(X509Certificate certificate) {
        try {
            return PemText.of("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalArgumentException(e);
        }
    }

    @Override
    public String toString() {
        return certificate.getSubjectX500Principal().getName();
    }
}
