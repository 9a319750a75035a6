package io.tidemark.tool.cli.mirror;

import io.tidemark.config.SavedText;
import io.tidemark.model.metadata.SourceCheck;
import io.tidemark.tls.SecretFile;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Terminal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;

/**
 * A file with the properties of a Kafka client for the other cluster. The tool connects with it, or passes it on to the
 * brokers (M3).
 */
record ClientFile(Path path, Map<String, String> properties) {
    /** Makes the paths of key stores absolute, because brokers have another working directory. */
    static ClientFile read(Path path) throws IOException {
        Map<String, String> properties;
        try {
            properties = SavedText.withHome(SavedText.properties(path));
        } catch (FileSystemException namesTheFile) {
            throw namesTheFile;
        } catch (IOException e) {
            throw new Failure(path + ": " + e.getMessage());
        } catch (IllegalArgumentException badEscape) {
            throw new Failure(path + ": a backslash begins an escape; write paths with / and other backslashes twice");
        }
        if (properties.getOrDefault(Cluster.SERVERS, "").isEmpty()) {
            throw new Failure(path + " does not name the other cluster; add " + Cluster.SERVERS + "=HOST:PORT");
        }
        properties.replaceAll((key, value) -> key.matches(".*\\.(location|file)") && !value.isEmpty()
                ? Path.of(value).toAbsolutePath().toString()
                : value);
        return new ClientFile(path, properties);
    }

    /** Reads the given file, or without one the mirror's file of a broker on this machine. */
    static ClientFile orOfBrokers(Path given, LiveMirrorCluster site, String mirror) throws IOException {
        return read(
                given != null
                        ? given
                        : localFiles(site, mirror)
                                .filter(Files::isReadable)
                                .findFirst()
                                .orElseThrow(() -> new Failure("no broker on this machine has a readable " + mirror
                                        + ".properties; name the other cluster with --from FILE")));
    }

    LiveMirrorCluster connect(Duration timeout, Terminal terminal) {
        try {
            return new LiveMirrorCluster(Cluster.connect(properties, "in that file", timeout, terminal));
        } catch (Failure | KafkaException e) {
            throw new Failure(path + ": "
                    + Failure.describe(e)
                            .replace("the file of --command-config", "that file")
                            .replace("give --command-config a file with", "that file needs"));
        }
    }

    /** Writes the file for the brokers on this machine. */
    void install(LiveMirrorCluster site, String mirror, Terminal terminal) throws IOException {
        for (Path file : localFiles(site, mirror).toList()) {
            if (!Files.isReadable(file) || !SavedText.properties(file).equals(properties)) {
                write(file, terminal);
            }
        }
    }

    /** Fails unless every running broker reaches that source with its file. */
    static void checkBrokers(LiveMirrorCluster site, String mirror, String sourceId, Terminal terminal)
            throws IOException {
        List<Integer> live = site.liveBrokers();
        boolean failed = false;
        for (SourceCheck check : checks(site, mirror)) {
            if (!sourceId.equals(check.clusterId())) {
                failed |= live.contains(check.broker());
                terminal.note("broker " + check.broker() + " (" + check.host()
                        + (check.file() == null ? "" : ":" + check.file()) + "): "
                        + Objects.requireNonNullElse(
                                check.problem(), "its file leads to the cluster " + check.clusterId()));
            }
        }
        if (failed) {
            throw new Failure(
                    "not every broker can read the source; each needs the file of --from at the place above, with mode 600, and the stores that it names. See to that, and repeat the command");
        }
    }

    /** Under sudo, the file must still belong to the broker's user, who owns the directory around it. */
    private void write(Path file, Terminal terminal) {
        Path directory = file.getParent();
        try {
            UserPrincipal owner = Files.getOwner(Files.exists(directory) ? directory : directory.getParent());
            SecretFile.write(file, properties);
            if (Files.getOwner(file).getName().equals("root")) {
                Files.setOwner(directory, owner);
                Files.setOwner(file, owner);
            }
            terminal.note("wrote " + file);
        } catch (IOException e) {
            terminal.note(Failure.describe(e));
        }
    }

    private static List<SourceCheck> checks(LiveMirrorCluster site, String mirror) throws IOException {
        return List.of(site.read(SourceCheck.RESOURCE + "?name=" + mirror, SourceCheck[].class));
    }

    private static Stream<Path> localFiles(LiveMirrorCluster site, String mirror) throws IOException {
        return checks(site, mirror).stream()
                .filter(check -> check.file() != null && isThisMachine(check.host()))
                .map(check -> Path.of(check.file()))
                .filter(file -> file.endsWith(mirror + ".properties"))
                .distinct();
    }

    private static boolean isThisMachine(String host) {
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                    return true;
                }
            }
            return false;
        } catch (IOException unknownHere) {
            return false;
        }
    }

    /** Leaves out the properties, which hold passwords. */
    @Override
    public String toString() {
        return path.toString();
    }
}
