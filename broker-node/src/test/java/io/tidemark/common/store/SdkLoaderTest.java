package io.tidemark.common.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tidemark.drill.run.SeaweedFs;
import io.tidemark.node.ProcessStart;
import io.tidemark.quorum.FreePorts;
import io.tidemark.server.ProcessCluster;
import java.io.File;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process whose class path lacks the AWS SDK finds it in lib/s3. A small server plays both S3 and its token service. */
@Tag("cluster")
class SdkLoaderTest {
    private static final String ROLE = """
            <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
            <AccessKeyId>key-of-role</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>
            <Expiration>2999-01-01T00:00:00Z</Expiration>
            </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""";

    @TempDir
    private Path folder;

    private final List<String> signatures = new CopyOnWriteArrayList<>();

    static final class Client {
        public static void main(String[] arguments) {
            ProcessStart.begin();
            try (Store store = Store.open("s3://bucket")) {
                System.out.println(store.list(""));
                store.get("gone");
            } catch (StoreException e) {
                System.out.println(e.kind() + " " + e.getMessage());
            }
        }
    }

    @Test
    void bucketOpensWithTheRoleOfAPod() throws Exception {
        assertThat(runWithSdkIn("lib/s3")).contains("name=one, size=7", "NO_FILE The file gone");
        assertThat(signatures).last().asString().contains("key-of-role");
    }

    @Test
    void missingFolderIsNamed() throws Exception {
        assertThat(runWithSdkIn("lib/elsewhere")).contains("INVALID S3 needs the jars of the folder lib/s3");
    }

    private String runWithSdkIn(String place) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", FreePorts.next()), 0);
        answer(server, "/", 200, ROLE);
        answer(server, "/bucket/gone", 404, "<Error><Code>NoSuchKey</Code></Error>");
        answer(
                server,
                "/bucket",
                200,
                "<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>one</Key><Size>7</Size></Contents></ListBucketResult>");
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        Map<String, String> environment = SeaweedFs.environment(folder, endpoint);
        environment.put("AWS_ENDPOINT_URL_STS", endpoint);
        environment.put("AWS_ACCESS_KEY_ID", "");
        environment.put("AWS_ROLE_ARN", "arn:aws:iam::000000000000:role/dummy");
        environment.put(
                "AWS_WEB_IDENTITY_TOKEN_FILE",
                Files.writeString(folder.resolve("token"), "dummy").toString());
        // Without a hosts file of its own, an SDK that ignored an endpoint would reach Amazon.
        List<String> command = List.of(
                System.getProperty("java.home") + "/bin/java",
                "-Djdk.net.hosts.file=" + Files.writeString(folder.resolve("hosts"), ""),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath(Files.createDirectories(folder.resolve(place))),
                Client.class.getName());
        server.start();
        try {
            return ProcessCluster.run(command, environment, folder, 120).output();
        } finally {
            server.stop(0);
        }
    }

    private String classPath(Path sdk) throws Exception {
        List<String> entries = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            Path jar = Path.of(entry);
            if (entry.matches(".*/(awssdk|httpcomponents|reactivestreams)/.*")) {
                Files.copy(jar, sdk.resolve(jar.getFileName()));
            } else if (entry.matches(".*/guava-\\d.*")) {
                entries.add(Files.copy(jar, folder.resolve("lib/guava.jar")).toString());
            } else {
                entries.add(entry);
            }
        }
        return String.join(File.pathSeparator, entries);
    }

    private void answer(HttpServer server, String path, int status, String body) {
        server.createContext(path, exchange -> {
            signatures.add(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.close();
        });
    }
}
