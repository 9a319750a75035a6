package io.tidemark.tool.secure;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;

/** The facts about a certificate that the tools show to an operator. */
record CertificateFacts(String subject, String issuer, List<String> names, String expires) {
    static CertificateFacts of(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return new CertificateFacts(
                    certificate.getSubjectX500Principal().getName(),
                    certificate.getIssuerX500Principal().getName(),
                    names == null
                            ? List.of()
                            : names.stream().map(name -> name.get(1).toString()).toList(),
                    certificate.getNotAfter().toInstant().toString());
        } catch (CertificateParsingException e) {
            throw new SecureException("cannot read the certificate " + certificate.getSubjectX500Principal(), e);
        }
    }
}
