package io.tidemark.released;

import com.google.common.collect.Iterables;
import io.tidemark.console.ConsoleClient;
import io.tidemark.server.ProcessCluster;
import io.tidemark.tls.Certificates;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Utils;

/**
 * Logs in to a cluster that a release has secured, with the files that the release has written. The user "admin" may do
 * everything, and "shop" has the rights that {@link UpgradeLoad} needs.
 *
 * @param users the folder with the files of all users
 */
record UpgradeLogins(ProcessCluster cluster, Path users) {
    /** Formats, secures and starts the cluster whose files are in {@code data}. */
    static UpgradeLogins secure(ProcessCluster cluster, Path data, Release release) throws Exception {
        cluster.succeeds("secure", release);
        String rights = UpgradeLoad.topics().stream()
                .map(topic -> " --produce " + topic.name() + " --consume " + topic.name())
                .collect(Collectors.joining());
        cluster.succeeds("user add shop --group shop --transactional-id shop*" + rights, release);
        return new UpgradeLogins(cluster, data.resolve("cluster/security/users"));
    }

    /** Returns the settings for a client of that user. */
    Map<String, Object> of(String user) throws IOException {
        Path file = users.resolve(user).resolve(user + ".properties");
        Map<String, Object> settings = new HashMap<>(Utils.propsToStringMap(Utils.loadProps(file.toString())));
        settings.put("bootstrap.servers", cluster.bootstrap());
        return settings;
    }

    /** Logs in as admin to the console of that broker. */
    ConsoleClient console(int broker) throws Exception {
        String address = Iterables.getLast(
                cluster.succeeds("console " + broker).output().lines().toList());
        String authority = users.resolve("admin/ca.pem").toString();
        String password = Files.readString(users.resolve("admin/password")).strip();
        try (Certificates trust = Certificates.open(
                "browser", Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", authority))) {
            return new ConsoleClient(
                            HttpClient.newBuilder().sslContext(trust.context()).build(), address, "")
                    .logIn("{'user':'admin','password':'" + password + "'}");
        }
    }
}
