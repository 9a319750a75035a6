package io.tidemark.common.store;

import com.google.common.base.Throwables;
import io.tidemark.common.store.StoreException.Kind;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Optional;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Translates the failures of the S3 client into a kind, which decides about a retry, and a message with the remedy. */
final class S3Failures {
    static final String CHECK_ENDPOINT = "Check that AWS_ENDPOINT_URL names the S3 port of the server.";

    private record Advice(Kind kind, String text) {}

    private static final Advice FULL =
            new Advice(Kind.FULL, "The bucket or its server is full. Free room there, or raise its quota.");
    private static final Advice PASSING =
            new Advice(Kind.UNAVAILABLE, "Retries did not help. Check the server's log and its free room.");

    private S3Failures() {}

    /** @param what begins the message */
    static StoreException explain(String what, RuntimeException failure) {
        if (failure instanceof S3Exception answer) {
            Advice advice = advice(answer);
            String said = answer.statusCode() + " " + code(answer)
                    + Optional.ofNullable(answer.awsErrorDetails().errorMessage())
                            .map(text -> " (" + text + ")")
                            .orElse("");
            return new StoreException(
                    advice.kind(),
                    what + ": the server answered " + FileNames.printable(said.strip()) + ". " + advice.text(),
                    failure);
        }
        Throwable root = Throwables.getRootCause(failure);
        String reason = failure instanceof ApiCallTimeoutException || root instanceof SocketTimeoutException
                ? "the server did not answer in time"
                : FileNames.printable(Objects.toString(root.getMessage(), root.toString()));
        Advice advice = Throwables.getCausalChain(failure).stream().anyMatch(CertificateException.class::isInstance)
                ? new Advice(
                        Kind.INVALID, "Check the server's certificate, and name its authority's file in AWS_CA_BUNDLE.")
                : new Advice(Kind.UNAVAILABLE, "Check the server, the network and AWS_ENDPOINT_URL.");
        return new StoreException(advice.kind(), what + ": " + reason + ". " + advice.text(), failure);
    }

    static String code(S3Exception answer) {
        return Objects.toString(answer.awsErrorDetails().errorCode(), "");
    }

    private static Advice advice(S3Exception answer) {
        return switch (code(answer)) {
            case "NoSuchBucket" -> new Advice(Kind.NO_STORE, "Check the name of the bucket, or create it.");
            case "QuotaExceeded", "XMinioAdminBucketQuotaExceeded" -> FULL;
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidToken", "ExpiredToken" ->
                new Advice(
                        Kind.DENIED,
                        "The credentials are wrong or have expired. Check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the AWS profile.");
            case "RequestTimeTooSkewed" -> new Advice(Kind.DENIED, "Set the clocks of this machine and of the server.");
            case "InvalidObjectState" ->
                new Advice(Kind.DENIED, "Bring the file back from the bucket's archive first.");
            case "PermanentRedirect", "AuthorizationHeaderMalformed", "IllegalLocationConstraintException" ->
                new Advice(
                        Kind.INVALID,
                        "Set AWS_REGION to "
                                + answer.awsErrorDetails()
                                        .sdkHttpResponse()
                                        .firstMatchingHeader("x-amz-bucket-region")
                                        .map(FileNames::printable)
                                        .orElse("the bucket's region")
                                + ".");
            case "RequestTimeout", "BadDigest", "IncompleteBody", "OperationAborted" -> PASSING;
            default ->
                switch (answer.statusCode()) {
                    case 401, 403 ->
                        new Advice(
                                Kind.DENIED,
                                "Check the credentials, and their rights s3:ListBucket, s3:GetObject, s3:PutObject and s3:DeleteObject.");
                    case 413 -> new Advice(Kind.INVALID, "Let the server and its proxy accept larger requests.");
                    case 507 -> FULL;
                    case 408, 429 -> PASSING;
                    default -> answer.statusCode() >= 500 ? PASSING : new Advice(Kind.INVALID, CHECK_ENDPOINT);
                };
        };
    }
}
