package io.tidemark.common.store;

import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.scheme.AwsV4AuthScheme;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignRequest;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignedRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.IdentityProvider;
import software.amazon.awssdk.identity.spi.IdentityProviders;
import software.amazon.awssdk.utils.http.SdkHttpUtils;

/**
 * Signs an upload over HTTP in the same way as one over HTTPS: the signature covers the header Content-MD5, which covers the
 * body (H2). The SDK would also compute the SHA-256 of a body that travels without TLS, and that costs twice as much as the MD5.
 */
final class S3Signing implements AwsV4AuthScheme, AwsV4HttpSigner {
    private final AwsV4AuthScheme usual = AwsV4AuthScheme.create();

    @Override
    public SignedRequest sign(SignRequest<? extends AwsCredentialsIdentity> unsigned) {
        SdkHttpRequest plain = unsigned.request();
        if (!plain.protocol().equals("http")
                || plain.firstMatchingHeader("Content-MD5").isEmpty()) {
            return usual.signer().sign(unsigned);
        }
        // The signature covers the header Host, but not the protocol.
        // The protocol decides whether Host names the port.
        boolean usualPort = SdkHttpUtils.isUsingStandardPort(plain.protocol(), plain.port());
        SdkHttpRequest asEncrypted = plain.toBuilder()
                .protocol("https")
                .putHeader("Host", plain.host() + (usualPort ? "" : ":" + plain.port()))
                .build();
        SignedRequest signed = usual.signer()
                .sign(unsigned.toBuilder()
                        .request(asEncrypted)
                        .putProperty(PAYLOAD_SIGNING_ENABLED, false)
                        .build());
        return signed.toBuilder()
                .request(signed.request().toBuilder()
                        .protocol(plain.protocol())
                        .port(plain.port())
                        .build())
                .build();
    }

    @Override
    public CompletableFuture<AsyncSignedRequest> signAsync(
            AsyncSignRequest<? extends AwsCredentialsIdentity> unsigned) {
        return usual.signer().signAsync(unsigned);
    }

    @Override
    public String schemeId() {
        return usual.schemeId();
    }

    @Override
    public IdentityProvider<AwsCredentialsIdentity> identityProvider(IdentityProviders providers) {
        return usual.identityProvider(providers);
    }

    @Override
    public AwsV4HttpSigner signer() {
        return this;
    }
}
