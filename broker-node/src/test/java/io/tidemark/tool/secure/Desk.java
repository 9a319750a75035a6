package io.tidemark.tool.secure;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;

/** One operator of a stopped cluster, with a folder and a copy of the secret. It stands in for the script. */
final class Desk {
    static final String CLUSTER = "SnlDVFdeRXqHJxDBeNcbVg";
    static final List<String> NODES = List.of(
            "controller-101@127.0.0.1,CONTROLLER://127.0.0.1:1",
            "broker-1@127.0.0.2,CLIENTS://127.0.0.3:2,NODES://:3,CERTIFICATES://127.0.0.3:4");

    final Path directory;
    final Path secret;
    final Path installation;

    /** The ids of the nodes whose machines do not answer. */
    final Set<String> away = new HashSet<>();

    /** The folder with the nodes' folders, if they are on other machines; otherwise null. */
    Path machines;

    List<String> nodes = NODES;
    String cluster = CLUSTER;
    boolean named = true;

    /** The output of the last command. */
    String out;

    private final Path home;

    Desk(Path root, String name) throws IOException {
        home = root.resolve(name);
        directory = home.resolve("security");
        secret = home.resolve("secret");
        installation = Files.createDirectories(home.resolve("package"));
    }

    /** Returns the errors and notes; "" after a plain success. */
    String run(String... command) throws IOException {
        Path exchange = Files.createTempDirectory(home, "exchange");
        List<String> words = new ArrayList<>(
                List.of("--directory", directory.toString(), "--exchange", exchange.toString(), "--reload-ms", "0"));
        words.addAll(place());
        for (String node : nodes) {
            words.addAll(List.of("--node", node));
        }
        for (ClusterNode node : far()) {
            words.addAll(List.of("--far", node.name().name()));
            answer(node, exchange);
        }
        words.addAll(List.of(command));
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = SecureTool.run(
                new PrintStream(printed, true, UTF_8), new PrintStream(err, true, UTF_8), words.toArray(String[]::new));
        out = printed.toString(UTF_8);
        assertThat(status).as(out).isEqualTo(err.toString(UTF_8).contains("tidemark cluster: ") ? 1 : 0);
        // Files are sent also after a failure, so that a test sees those that were written before a refusal.
        for (ClusterNode node : far()) {
            Path target = Files.createDirectories(machines.resolve(node.name().name()));
            for (Path file : filesIn(exchange.resolve(node.name().name()))) {
                Files.move(file, target.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        return err.toString(UTF_8);
    }

    String rotate(String... steps) throws IOException {
        StringBuilder errors = new StringBuilder();
        for (String step : steps) {
            errors.append(run("rotate", step));
        }
        return errors.toString();
    }

    Keyring keyring() throws IOException {
        List<ClusterNode> all = nodes.stream().map(ClusterNode::parse).toList();
        List<NodeFolder> folders = new ArrayList<>();
        for (ClusterNode node : all) {
            Path parent = machines == null ? directory.resolve("nodes") : machines;
            folders.add(NodeFolder.read(node, parent.resolve(node.name().name())));
        }
        return Keyring.open(
                CommandLine.populateCommand(new SecretPlace(), place().toArray(String[]::new)),
                new KeyFolder(directory, all),
                new NodeKeys(all, folders));
    }

    private List<String> place() {
        return List.of(
                "--secret=" + secret,
                "--secret-named=" + named,
                "--cluster-id=" + cluster,
                "--package=" + installation);
    }

    private List<ClusterNode> far() {
        return machines == null
                ? List.of()
                : nodes.stream().map(ClusterNode::parse).toList();
    }

    private void answer(ClusterNode node, Path exchange) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path file : filesIn(machines.resolve(node.name().name()))) {
            Files.readAllLines(file).forEach(line -> lines.add(machines.relativize(file) + ":" + line));
        }
        lines.add("end");
        Files.write(
                exchange.resolve(node.host() + ".answer"),
                away.contains(node.name().name()) ? List.of() : lines);
    }

    static List<Path> filesIn(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return List.of();
        }
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
