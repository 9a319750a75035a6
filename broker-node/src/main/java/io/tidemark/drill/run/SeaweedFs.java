package io.tidemark.drill.run;

import io.tidemark.common.store.Store;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/** Starts SeaweedFS, a real S3 server, on loopback and with dummy credentials. */
public final class SeaweedFs {
    public static final String KEY = "dummy-key";
    public static final String SECRET = "dummy-secret";
    static final String BUCKET = "drill";

    private SeaweedFs() {}

    /**
     * Returns the port of a new server when its bucket takes files. The drill's script ends the server with all other
     * processes of its directory.
     */
    static int start(Path folder, Path log) throws IOException {
        int port = FreePorts.block();
        int filer = port + 1;
        ProcessBuilder builder = new ProcessBuilder(command(
                        folder, port, IntStream.iterate(filer, last -> last + 1).iterator()::nextInt))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().clear();
        builder.environment().putAll(Map.of("HOME", folder.toString(), "AWS_EC2_METADATA_DISABLED", "true"));
        Process process = builder.start();
        boolean ready = Waiting.atMost(90, () -> !process.isAlive() || hasBucket(folder, port, filer));
        if (!ready || !process.isAlive()) {
            throw new DrillException("SeaweedFS did not start; see " + log.getFileName() + " among the logs");
        }
        return port;
    }

    /** A bucket is a folder of the filer, and its first file makes the server create volumes. */
    private static boolean hasBucket(Path folder, int port, int filer) {
        try {
            URI bucket = URI.create("http://127.0.0.1:" + filer + "/buckets/" + BUCKET + "/");
            HttpURLConnection creation = (HttpURLConnection) bucket.toURL().openConnection(Proxy.NO_PROXY);
            creation.setRequestMethod("POST");
            creation.setReadTimeout(10_000);
            creation.getResponseCode();
            try (Store store = Store.openBucket("s3://" + BUCKET, environment(folder, "http://127.0.0.1:" + port))) {
                store.put("first", ByteBuffer.allocate(1));
                store.delete("first");
            }
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    /**
     * Writes the server's settings into a folder, and returns the command that must run there.
     *
     * @param ports gives seven further free ports; the filer takes the first
     */
    public static List<String> command(Path folder, int port, IntSupplier ports) throws IOException {
        Files.writeString(folder.resolve("s3.json"), """
                {"identities": [{"name": "test", "actions": ["Admin"], "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                """.formatted(KEY, SECRET));
        List<String> command = new ArrayList<>(List.of(
                program().toString(),
                "-logtostderr",
                "server",
                "-dir=" + folder,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-volume.max=32",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=s3.json",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0"));
        for (String part : List.of("filer", "master", "volume", "s3")) {
            command.add("-" + part + ".port=" + (part.equals("s3") ? port : ports.getAsInt()));
            command.add("-" + part + ".port.grpc=" + ports.getAsInt());
        }
        return command;
    }

    private static Path program() {
        return Tool.find("weed", System.getProperty("user.home") + "/.cache/tidemark/seaweedfs/bin")
                .orElseThrow(() ->
                        new DrillException("drills with a tier need SeaweedFS 4.18: put its program weed on the PATH"));
    }

    /** Returns a client's variables. They override those that a process could inherit, so it reaches no other server. */
    public static Map<String, String> environment(Path folder, String endpoint) {
        Map<String, String> variables = new HashMap<>();
        variables.put("AWS_ENDPOINT_URL_S3", endpoint);
        variables.put("AWS_ACCESS_KEY_ID", KEY);
        variables.put("AWS_SECRET_ACCESS_KEY", SECRET);
        variables.put("AWS_SESSION_TOKEN", "");
        variables.put("AWS_PROFILE", "default");
        variables.put("AWS_REGION", "us-east-1");
        variables.put("AWS_CONFIG_FILE", folder.resolve("config").toString());
        variables.put(
                "AWS_SHARED_CREDENTIALS_FILE", folder.resolve("credentials").toString());
        variables.put("AWS_EC2_METADATA_DISABLED", "true");
        return variables;
    }
}
