package io.tidemark.store;

import static org.awaitility.Awaitility.await;

import io.tidemark.broker.TestSoftware;
import io.tidemark.quorum.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.s3.S3Client;

/** A real S3 server as a process on loopback, with dummy credentials and the bucket {@link #BUCKET}. */
public final class S3Server implements AutoCloseable {
    public static final String BUCKET = "backups";

    private static final String KEY = "dummy-key";
    private static final String SECRET = "dummy-secret";

    private final Path folder;
    private final int port;
    private final Process process;

    private S3Server(Path folder, int port, List<String> command) throws IOException {
        this.folder = folder;
        this.port = port;
        Path log = folder.resolve("server.log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().clear();
        builder.environment().putAll(Map.of("HOME", folder.toString(), "AWS_EC2_METADATA_DISABLED", "true"));
        S3Settings settings = new S3Settings(environment());
        process = builder.start();
        try (S3Client client = settings.client(settings.credentials(), Patience.USUAL.silence())) {
            await().atMost(Duration.ofSeconds(90))
                    .pollInterval(Duration.ofMillis(300))
                    .failFast(() -> !process.isAlive())
                    .ignoreExceptions()
                    .until(() -> client.listBuckets() != null);
            client.createBucket(bucket -> bucket.bucket(BUCKET));
        } catch (RuntimeException e) {
            close();
            throw new AssertionError("The S3 server did not start:\n" + Files.readString(log), e);
        }
    }

    public static S3Server seaweedFs(Path folder) throws IOException, InterruptedException {
        TestSoftware.require(TestSoftware.SEAWEEDFS);
        Files.writeString(folder.resolve("s3.json"), """
                {"identities": [{"name": "test", "actions": ["Admin"], "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                """.formatted(KEY, SECRET));
        int port = FreePorts.next();
        List<String> command = new ArrayList<>(List.of(
                TestSoftware.CACHE.resolve("seaweedfs/bin/weed").toString(),
                "-logtostderr",
                "server",
                "-dir=" + folder,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=64",
                "-volume.max=32",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=s3.json",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0",
                "-s3.port=" + port,
                "-s3.port.grpc=" + FreePorts.next()));
        for (String part : List.of("master", "volume", "filer")) {
            command.add("-" + part + ".port=" + FreePorts.next());
            command.add("-" + part + ".port.grpc=" + FreePorts.next());
        }
        return new S3Server(folder, port, command);
    }

    public static S3Server s3Proxy(Path folder) throws IOException, InterruptedException {
        TestSoftware.require(TestSoftware.S3PROXY);
        int port = FreePorts.next();
        Files.writeString(folder.resolve("s3proxy.conf"), """
                s3proxy.endpoint=http://127.0.0.1:%d
                s3proxy.authorization=aws-v4
                s3proxy.identity=%s
                s3proxy.credential=%s
                jclouds.provider=transient
                jclouds.identity=unused
                jclouds.credential=unused
                """.formatted(port, KEY, SECRET));
        return new S3Server(
                folder,
                port,
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        TestSoftware.CACHE
                                .resolve("s3proxy/s3proxy-jar-with-dependencies.jar")
                                .toString(),
                        "--properties",
                        "s3proxy.conf"));
    }

    /** Returns the variables with which a client reaches this server. */
    public Map<String, String> environment() {
        return environment(folder, "http://127.0.0.1:" + port);
    }

    /** Also overrides the variables and files that a process could inherit, so that it reaches no other server. */
    static Map<String, String> environment(Path folder, String endpoint) {
        return new HashMap<>(Map.of(
                "AWS_ENDPOINT_URL_S3",
                endpoint,
                "AWS_ACCESS_KEY_ID",
                KEY,
                "AWS_SECRET_ACCESS_KEY",
                SECRET,
                "AWS_SESSION_TOKEN",
                "",
                "AWS_PROFILE",
                "default",
                "AWS_REGION",
                "us-east-1",
                "AWS_CONFIG_FILE",
                folder.resolve("config").toString(),
                "AWS_SHARED_CREDENTIALS_FILE",
                folder.resolve("credentials").toString(),
                "AWS_EC2_METADATA_DISABLED",
                "true"));
    }

    public Store open(String location) throws StoreException {
        return Locations.bucket(location, environment(), Patience.USUAL);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
