package io.tidemark.common.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** An upload over HTTP is signed for the host and port to which it goes. These tests send nothing. */
@Tag("core")
class S3SigningTest {
    @ParameterizedTest
    @CsvSource({
        "http://store.invalid, store.invalid, 80",
        "http://store.invalid:80, store.invalid, 80",
        "http://store.invalid:443, store.invalid:443, 443",
        "http://store.invalid:9000, store.invalid:9000, 9000",
        "http://[::1]:9000, [::1]:9000, 9000"
    })
    void signedHostIsThatOfThePlainAddress(String address, String host, int port) {
        SdkHttpRequest put = SdkHttpRequest.builder()
                .method(SdkHttpMethod.PUT)
                .uri(URI.create(address + "/bucket/name"))
                .putHeader("Content-MD5", "kAFQmDzST7DWlj99KOF/cg==")
                .build();

        SdkHttpRequest signed = new S3Signing()
                .sign(request -> request.identity(AwsCredentialsIdentity.create("key", "secret"))
                        .request(put)
                        .payload(ContentStreamProvider.fromUtf8String("abc"))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1")
                        .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, Clock.fixed(Instant.EPOCH, ZoneOffset.UTC)))
                .request();

        assertThat(signed.protocol()).isEqualTo("http");
        assertThat(signed.port()).isEqualTo(port);
        assertThat(signed.matchingHeaders("Host")).containsExactly(host);
        assertThat(signed.matchingHeaders("x-amz-content-sha256")).containsExactly("UNSIGNED-PAYLOAD");
    }
}
