package io.tidemark.common.store;

import io.tidemark.common.store.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Builds an S3 client from the variables {@code AWS_*} and the profile files that Amazon's tools read; a variable wins.
 * The SDK's own search for a region and credentials ends at the metadata address of EC2, on any machine. This class
 * uses such a service only if a setting asks for it.
 */
final class S3Settings {
    private final Map<String, String> environment;
    private final ProfileFile profiles;
    private final String profileName;

    S3Settings(Map<String, String> environment) throws StoreException {
        this.environment = environment;
        ProfileFile.Aggregator files = ProfileFile.aggregator();
        read("AWS_SHARED_CREDENTIALS_FILE", "credentials", ProfileFile.Type.CREDENTIALS)
                .ifPresent(files::addFile);
        read("AWS_CONFIG_FILE", "config", ProfileFile.Type.CONFIGURATION).ifPresent(files::addFile);
        profiles = files.build();
        profileName = variable("AWS_PROFILE").orElse("default");
        if (!profileName.equals("default") && profiles.profile(profileName).isEmpty()) {
            throw new StoreException(
                    Kind.INVALID,
                    "There is no AWS profile " + profileName
                            + ". Correct AWS_PROFILE, or add the profile to ~/.aws/config.");
        }
    }

    private Optional<ProfileFile> read(String variable, String usualName, ProfileFile.Type type) throws StoreException {
        Path file = variable(variable)
                .map(Path::of)
                .orElse(Path.of(variable("HOME").orElse(System.getProperty("user.home")), ".aws", usualName));
        try {
            return Files.exists(file)
                    ? Optional.of(ProfileFile.builder().content(file).type(type).build())
                    : Optional.empty();
        } catch (IllegalArgumentException | UncheckedIOException e) {
            throw new StoreException(
                    Kind.INVALID, "Cannot read " + file + ": " + e.getMessage() + ". Correct the file.", e);
        }
    }

    private Optional<String> variable(String... names) {
        return Stream.of(names)
                .map(name -> environment.getOrDefault(name, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    private Optional<String> property(String key) {
        return profiles.profile(profileName).flatMap(profile -> profile.property(key));
    }

    /** Returns null for Amazon's own servers. */
    URI endpoint() throws StoreException {
        Optional<String> text = variable("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
                .or(() -> property("services")
                        .flatMap(name -> profiles.getSection("services", name))
                        .flatMap(section -> section.property("s3.endpoint_url")))
                .or(() -> property("endpoint_url"));
        if (text.isPresent()
                && !text.get().matches("https?://([A-Za-z0-9.-]+|\\[[\\p{XDigit}:.]+])(:\\d{1,5})?(/[\\w./-]*)?")) {
            throw new StoreException(
                    Kind.INVALID,
                    "AWS_ENDPOINT_URL, or endpoint_url in the AWS profile, must have the form https://host:port or http://host:port.");
        }
        return text.map(URI::create).orElse(null);
    }

    /** True if the bucket is part of the path, and not of the host name. Most servers other than Amazon's need that. */
    boolean pathStyle() throws StoreException {
        return variable("AWS_S3_FORCE_PATH_STYLE")
                .map(value -> !value.matches("(?i)false|0"))
                .or(() -> property("s3.addressing_style")
                        .filter(style -> !style.equals("auto"))
                        .map("path"::equals))
                .orElse(endpoint() != null);
    }

    AwsCredentialsProvider credentials() throws StoreException {
        Optional<String> key = variable("AWS_ACCESS_KEY_ID");
        if (key.isPresent()) {
            String secret = variable("AWS_SECRET_ACCESS_KEY").orElseThrow(S3Settings::noCredentials);
            Optional<String> token = variable("AWS_SESSION_TOKEN");
            return StaticCredentialsProvider.create(
                    token.isPresent()
                            ? AwsSessionCredentials.create(key.get(), secret, token.get())
                            : AwsBasicCredentials.create(key.get(), secret));
        } else if (variable("AWS_WEB_IDENTITY_TOKEN_FILE").isPresent()) {
            return WebIdentityTokenFileCredentialsProvider.create();
        } else if (Stream.of("aws_access_key_id", "role_arn", "credential_process")
                .anyMatch(name -> property(name).isPresent())) {
            return ProfileCredentialsProvider.builder()
                    .profileFile(profiles)
                    .profileName(profileName)
                    .build();
        } else if (variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI")
                .isPresent()) {
            return ContainerCredentialsProvider.create();
        } else if (variable("AWS_EC2_METADATA_DISABLED").orElse("").equalsIgnoreCase("false")) {
            return InstanceProfileCredentialsProvider.create();
        }
        throw noCredentials();
    }

    private static StoreException noCredentials() {
        return new StoreException(
                Kind.DENIED,
                "S3 needs credentials. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or name a profile with keys or a role in AWS_PROFILE. For the role of an EC2 instance, set AWS_EC2_METADATA_DISABLED=false.");
    }

    /**
     * Turns off the SDK's newer checksums and chunked encoding, which many servers refuse or ignore, and its retries.
     */
    S3Client client(AwsCredentialsProvider credentials, Duration silence) throws StoreException {
        Apache5HttpClient.Builder http = Apache5HttpClient.builder().socketTimeout(silence);
        Optional<String> bundle = variable("AWS_CA_BUNDLE").or(() -> property("ca_bundle"));
        if (bundle.isPresent()) {
            TrustManager[] trusted = trusting(Path.of(bundle.get()));
            http.tlsTrustManagersProvider(() -> trusted);
        }
        return S3Client.builder()
                .httpClientBuilder(http)
                .credentialsProvider(credentials)
                .putAuthScheme(new S3Signing())
                .region(Region.of(variable("AWS_REGION", "AWS_DEFAULT_REGION")
                        .or(() -> property("region"))
                        .orElse("us-east-1")))
                .endpointOverride(endpoint())
                .forcePathStyle(pathStyle())
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .overrideConfiguration(calls -> calls.retryStrategy(AwsRetryStrategy.doNotRetry())
                        .defaultProfileFile(profiles)
                        .defaultProfileName(profileName))
                .build();
    }

    private static TrustManager[] trusting(Path bundle) throws StoreException {
        try (InputStream pem = Files.newInputStream(bundle)) {
            KeyStore authorities = KeyStore.getInstance("PKCS12");
            authorities.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                authorities.setCertificateEntry("authority-" + authorities.size(), authority);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(authorities);
            return factory.getTrustManagers();
        } catch (IOException | GeneralSecurityException e) {
            throw new StoreException(
                    Kind.INVALID,
                    "Cannot read " + bundle + ": " + e + ". AWS_CA_BUNDLE must name a file with certificates in PEM.",
                    e);
        }
    }
}
