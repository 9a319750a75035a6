package io.tidemark.node;

import io.tidemark.tls.Certificates;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** Reports for how many seconds the certificate of a listener is still valid, and its warnings (U1.6). */
public record CertificateMetrics(Certificates certificates) implements MetricSource {
    private static final MetricName EXPIRES = MetricName.attribute("tidemark", "certificate", "expires-seconds");

    public List<HealthFinding> warnings() {
        return Stream.concat(
                        certificates.refusal().map(FindingKind.CERTIFICATE_REFUSED::of).stream(),
                        certificates.expiry().map(FindingKind.CERTIFICATE_EXPIRES::of).stream())
                .toList();
    }

    @Override
    public void collect(MetricSink sink) {
        if (certificates.own() != null) {
            sink.gauge(
                    EXPIRES.with("listener", certificates.listener()),
                    certificates.expires().getEpochSecond() - Instant.now().getEpochSecond());
        }
    }
}
