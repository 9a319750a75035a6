package io.tidemark.common.store;

import static org.awaitility.Awaitility.await;

import io.tidemark.broker.TestSoftware;
import io.tidemark.drill.run.SeaweedFs;
import io.tidemark.quorum.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.s3.S3Client;

/** A real S3 server as a process on loopback, with dummy credentials and the bucket {@link #BUCKET}. */
public final class S3Server implements AutoCloseable {
    public static final String BUCKET = "backups";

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
        try (S3Client client = settings.client(settings.credentials(), StoreRetry.USUAL.silence())) {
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
        int port = FreePorts.next();
        return new S3Server(folder, port, SeaweedFs.command(folder, port, FreePorts::next));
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
                """.formatted(port, SeaweedFs.KEY, SeaweedFs.SECRET));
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
        return SeaweedFs.environment(folder, "http://127.0.0.1:" + port);
    }

    public Store open(String location) throws StoreException {
        return Locations.bucket(location, environment(), StoreRetry.USUAL);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
