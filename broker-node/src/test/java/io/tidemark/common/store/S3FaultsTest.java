package io.tidemark.common.store;

import static io.tidemark.common.store.StoreContract.bytes;
import static io.tidemark.common.store.StoreContract.fails;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.tidemark.common.store.Store.Entry;
import io.tidemark.common.store.StoreException.Kind;
import io.tidemark.drill.run.SeaweedFs;
import io.tidemark.quorum.FreePorts;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.TestIssuer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A store in S3 meets a server whose answers the test chooses, and gets its settings in each of the usual ways. */
@Tag("long")
class S3FaultsTest {
    private static final String EMPTY_LISTING = "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";
    private static final StoreRetry NO_RETRY = new StoreRetry(StoreRetry.USUAL.silence(), Duration.ZERO);

    @TempDir
    Path folder;

    /** The next answers. When they are used up, {@link #usual} answers. */
    private final Queue<HttpHandler> answers = new ConcurrentLinkedQueue<>();

    private final List<String> bodies = new CopyOnWriteArrayList<>();
    private volatile HttpHandler usual = answer(200, EMPTY_LISTING);
    private volatile Headers lastHeaders;
    private HttpServer server;
    private Map<String, String> environment;

    @BeforeEach
    void start() throws IOException {
        serve(HttpServer.create(), "http");
    }

    private void serve(HttpServer created, String scheme) throws IOException {
        server = created;
        server.bind(new InetSocketAddress("127.0.0.1", FreePorts.next()), 0);
        server.createContext("/bucket", exchange -> {
            lastHeaders = exchange.getRequestHeaders();
            Objects.requireNonNullElse(answers.poll(), usual).handle(exchange);
        });
        server.start();
        environment = SeaweedFs.environment(
                folder, scheme + "://127.0.0.1:" + server.getAddress().getPort());
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private HttpHandler answer(int status, String body) {
        return exchange -> {
            bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.getResponseHeaders().set("x-amz-bucket-region", "eu-north-1");
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.close();
        };
    }

    private HttpHandler error(int status, String code) {
        return answer(status, "<Error><Code>" + code + "</Code></Error>");
    }

    private static void beginBody(HttpExchange exchange) throws IOException {
        exchange.sendResponseHeaders(200, 5);
        exchange.getResponseBody().write('w');
        exchange.getResponseBody().flush();
    }

    private Store open(StoreRetry patience) throws StoreException {
        return Locations.bucket("s3://bucket", environment, patience);
    }

    @Test
    void putIsRepeatedWholeAndItsOnlyHashIsASignedMd5() throws Exception {
        try (Store store = open(StoreRetry.USUAL)) {
            answers.addAll(
                    List.of(error(503, "SlowDown"), HttpExchange::close, error(400, "BadDigest"), answer(200, "")));
            store.put("a", bytes("abc"));
        }
        assertThat(bodies).containsExactly("", "abc", "abc", "abc");
        assertThat(lastHeaders.getFirst("Content-MD5")).isEqualTo("kAFQmDzST7DWlj99KOF/cg==");
        assertThat(lastHeaders.getFirst("Authorization")).contains("content-md5;");
        assertThat(lastHeaders.getFirst("x-amz-content-sha256")).isEqualTo("UNSIGNED-PAYLOAD");
    }

    private HttpHandler version(String id) {
        return exchange -> {
            exchange.getResponseHeaders().set("x-amz-version-id", id);
            answer(200, "").handle(exchange);
        };
    }

    @Test
    void briefFileIsDeletedByItsVersionUntilTheServerRefusesThat() throws Exception {
        List<String> queries = new CopyOnWriteArrayList<>();
        try (Store store = open(NO_RETRY)) {
            usual = exchange -> {
                queries.add(String.valueOf(exchange.getRequestURI().getQuery()));
                answer(200, "").handle(exchange);
            };
            for (List<HttpHandler> first : List.of(
                    List.of(version("v1")),
                    List.of(version("v2"), error(403, "AccessDenied")),
                    List.of(version("v3")))) {
                answers.addAll(first);
                store.putBriefly("lock");
                store.delete("lock");
            }
            assertThat(queries).containsExactly("versionId=v1", "null", "null");
            usual = error(403, "AccessDenied");
            assertThat(store.versioning()).isEqualTo(Store.Versioning.RULES_UNKNOWN);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Enabled, <Prefix></Prefix>, '', true, EXPIRING",
        "Enabled, <Prefix>cold/</Prefix>, '', true, EXPIRING",
        "Enabled, <Prefix>cold/packs</Prefix>, '', true, ENDLESS",
        "Enabled, <Tag><Key>a</Key><Value>b</Value></Tag>, '', true, ENDLESS",
        "Enabled, '', <NewerNoncurrentVersions>1</NewerNoncurrentVersions>, true, ENDLESS",
        "Enabled, '', '', false, ENDLESS",
        "Disabled, '', '', true, ENDLESS"
    })
    void rulesMustExpireAllVersionsAndMarkersOfTheStore(
            String status, String filter, String spared, boolean markers, Store.Versioning expected) throws Exception {
        try (Store store = Locations.bucket("s3://bucket/cold", environment, NO_RETRY)) {
            answers.add(answer(200, "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"));
            answers.add(answer(
                    200,
                    "<LifecycleConfiguration><Rule><Status>" + status + "</Status><Filter>" + filter
                            + "</Filter><NoncurrentVersionExpiration><NoncurrentDays>7</NoncurrentDays>" + spared
                            + "</NoncurrentVersionExpiration><Expiration><ExpiredObjectDeleteMarker>" + markers
                            + "</ExpiredObjectDeleteMarker></Expiration></Rule></LifecycleConfiguration>"));
            assertThat(store.versioning()).isEqualTo(expected);
        }
    }

    @Test
    void readSurvivesABrokenBodyAndAnIgnoredRange() throws Exception {
        try (Store store = open(StoreRetry.USUAL)) {
            answers.add(exchange -> {
                beginBody(exchange);
                throw new IOException("The server closes the connection.");
            });
            usual = answer(200, "whole");
            assertThat(store.get("a")).isEqualTo(bytes("whole"));
            assertThat(store.get("a", 1, 3)).isEqualTo(bytes("hol"));
            assertThat(store.get("a", 9, 3)).isEqualTo(bytes(""));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "507, XMinioStorageFull, FULL, Free room",
        "403, QuotaExceeded, FULL, raise its quota",
        "403, AccessDenied, DENIED, s3:PutObject",
        "403, RequestTimeTooSkewed, DENIED, clocks",
        "301, PermanentRedirect, INVALID, Set AWS_REGION to eu-north-1",
        "404, NoSuchBucket, NO_STORE, create it",
        "404, '', INVALID, AWS_ENDPOINT_URL"
    })
    void lastingErrorHasItsRemedyAndIsNotRetried(int status, String code, Kind kind, String remedy) throws Exception {
        try (Store store = open(StoreRetry.USUAL)) {
            answers.add(error(status, code));
            fails(kind, remedy, () -> store.put("a", bytes("x")));
            answers.add(error(status, code));
            fails(kind, "s3://bucket/a", () -> store.get("a"));
        }
    }

    @Test
    void retriesEnd() throws Exception {
        try (Store store = open(new StoreRetry(StoreRetry.USUAL.silence(), Duration.ofMillis(300)))) {
            usual = answer(502, "Bad Gateway");
            fails(Kind.UNAVAILABLE, "502. Retries did not help", () -> store.delete("a"));
        }
    }

    /** In report 820 of Aiven's plug-in for tiered storage, an upload hangs for ever. */
    @Test
    void stalledCallsEnd() throws Exception {
        // On a slow machine the first call can miss so short a deadline too.
        try (Store store = StoreRetry.USUAL.retry(() -> open(new StoreRetry(Duration.ofMillis(600), Duration.ZERO)))) {
            usual = exchange -> {};
            fails(Kind.UNAVAILABLE, "did not answer in time", () -> store.put("a", ByteBuffer.allocate(15 << 20)));
            fails(Kind.UNAVAILABLE, "did not answer in time", () -> store.list(""));
            usual = S3FaultsTest::beginBody;
            fails(Kind.UNAVAILABLE, "did not answer in time", () -> store.get("a"));
        }
    }

    @Test
    void answerThatIsNoWholeListingIsRefused() {
        for (String page : List.of("<html><body>Log in</body></html>", EMPTY_LISTING.replace("false", "true"))) {
            usual = answer(200, page);
            fails(Kind.INVALID, "not a listing", () -> open(NO_RETRY));
        }
    }

    @Test
    void listedKeysCannotLeaveThePrefix() throws Exception {
        String keys = Stream.of("p/good", "p/../bad", "p/folder/", "q/other")
                .map(key -> "<Contents><Key>" + key + "</Key><Size>1</Size></Contents>")
                .collect(Collectors.joining());
        usual = answer(200, EMPTY_LISTING.replace("<Is", keys + "<Is"));
        try (Store store = Locations.bucket("s3://bucket/p/", environment, NO_RETRY)) {
            assertThat(store.list("")).containsExactly(new Entry("good", 1));
        }
    }

    @Test
    void allSpellingsOfABucketNameOneStore() throws Exception {
        for (String location :
                List.of("s3://bucket/Cold/", "S3://bucket/Cold", "s3a://bucket/Cold", "S3N://bucket/Cold/")) {
            try (Store store = Locations.bucket(location, environment, NO_RETRY)) {
                assertThat(store.location()).isEqualTo("s3://bucket/Cold").isEqualTo(Store.canonical(location));
            }
        }
    }

    @Test
    void malformedLocationIsRefused() {
        for (String location : List.of(
                "s3:/bucket",
                "s3://",
                "s3://bucket/../x",
                "s3://bucket//x",
                "s3://key:secret@bucket",
                "s3://bucket/x?region=a")) {
            fails(Kind.INVALID, "s3://bucket/prefix", () -> Locations.bucket(location, environment, NO_RETRY));
        }
    }

    @Test
    void profileGivesTheSettingsAndVariablesWin() throws Exception {
        String endpoint = environment.get("AWS_ENDPOINT_URL_S3");
        Files.writeString(
                folder.resolve("credentials"), "[site]\naws_access_key_id=of-profile\naws_secret_access_key=dummy\n");
        Files.writeString(
                folder.resolve("config"),
                "[profile site]\nregion=north\nservices=own\ns3 =\n  addressing_style=virtual\n[services own]\ns3 =\n  endpoint_url="
                        + endpoint + "\n");
        environment.putAll(
                Map.of("AWS_PROFILE", "site", "AWS_S3_FORCE_PATH_STYLE", "true", "AWS_SESSION_TOKEN", "token"));
        open(NO_RETRY).close();
        assertThat(lastHeaders.getFirst("Authorization")).contains("=dummy-key/", "/us-east-1/");
        assertThat(lastHeaders.getFirst("X-Amz-Security-Token")).isEqualTo("token");

        environment.keySet().removeAll(Set.of("AWS_ACCESS_KEY_ID", "AWS_REGION"));
        open(NO_RETRY).close();
        assertThat(lastHeaders.getFirst("Authorization")).contains("=of-profile/", "/north/");

        environment.keySet().removeAll(Set.of("AWS_ENDPOINT_URL_S3", "AWS_S3_FORCE_PATH_STYLE"));
        assertThat(new S3Settings(environment).endpoint()).hasToString(endpoint);
        assertThat(new S3Settings(environment).pathStyle()).isFalse();
    }

    /** Only reads the settings, and builds no client. */
    @Test
    void missingAndWrongSettingsAreNamed() throws Exception {
        environment.remove("AWS_ACCESS_KEY_ID");
        fails(Kind.DENIED, "S3 needs credentials", () -> new S3Settings(environment).credentials());
        environment.put(
                "AWS_ENDPOINT_URL_S3", "127.0.0.1:" + server.getAddress().getPort());
        fails(Kind.INVALID, "https://host:port", () -> new S3Settings(environment).endpoint());
        environment.put("AWS_PROFILE", "mistyped");
        fails(Kind.INVALID, "no AWS profile mistyped", () -> new S3Settings(environment));
        Files.writeString(folder.resolve("config"), "[broken");
        fails(Kind.INVALID, "Correct the file", () -> new S3Settings(environment));
    }

    @Test
    void privateAuthorityNeedsItsBundle() throws Exception {
        TestIssuer issuer = new TestIssuer("site");
        Path bundle = issuer.writePem(folder.resolve("ca.pem"));
        Path key = issuer.issue("s3", "127.0.0.1").writePem(folder.resolve("key.pem"));
        HttpsServer secured = HttpsServer.create();
        secured.setHttpsConfigurator(new HttpsConfigurator(
                Certificates.open("s3", TestIssuer.keys("", key, bundle)).context()));
        stop();
        serve(secured, "https");
        fails(Kind.INVALID, "AWS_CA_BUNDLE", () -> open(NO_RETRY));

        environment.put("AWS_CA_BUNDLE", bundle.toString());
        try (Store store = open(NO_RETRY)) {
            assertThat(store.list("")).isEmpty();
        }
    }
}
