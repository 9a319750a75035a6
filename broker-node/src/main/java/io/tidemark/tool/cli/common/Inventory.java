package io.tidemark.tool.cli.common;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.tidemark.node.InventoryFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file that lists the nodes of a cluster, for commands that act on a node's process. A command gets it from
 * {@link ClientCommand#inventory}. All calls block.
 */
public record Inventory(InventoryFacts facts, Terminal terminal) {
    public Path file() {
        return facts.file();
    }
    /** Returns the folder with a folder of client files for each user, if {@code tidemark cluster secure} has made one. */
    public Optional<Path> users() {
        return facts.login()
                .flatMap(login -> Stream.iterate(login, Objects::nonNull, Path::getParent)
                        .filter(folder -> folder.endsWith("security"))
                        .findFirst()
                        .map(folder -> folder.resolve("users")));
    }

    /** A broker of the inventory. It does not count as running if its machine is unreachable. */
    public record Broker(int id, boolean running) {}

    /** Returns the broker with this id, if the inventory lists it. */
    public Optional<Broker> broker(int id) throws IOException {
        return nodes(facts)
                .filter(node -> node[0].equals(String.valueOf(id)) && node[1].equals("broker"))
                .map(node -> new Broker(id, !node[3].equals("stopped") && !node[3].equals("unreachable")))
                .findFirst();
    }

    /** Returns the state of each node's process: running, paused, stopped or unreachable. */
    public static Map<Integer, String> states(InventoryFacts facts) throws IOException {
        return nodes(facts).collect(Collectors.toMap(node -> Integer.valueOf(node[0]), node -> node[3]));
    }

    /** Returns the id, role, host, state and rack of each node. */
    private static Stream<String[]> nodes(InventoryFacts facts) throws IOException {
        return facts.ask("nodes").stream().map(line -> line.split(" ", -1));
    }

    /** Stops the broker, and fails if that is not safe. The script reports on the standard error stream. */
    public void stop(Broker broker) throws IOException {
        int status = facts.run(terminal.err(), "stop", String.valueOf(broker.id()));
        if (status != 0) {
            throw Failure.ofScript(status);
        }
    }

    /** Turns the broker's line into a comment, and keeps all other bytes of the file. */
    public void markRetired(Broker broker) throws IOException {
        Path file = file();
        if (!Files.isWritable(file)) {
            throw new Failure(file + " is read-only; delete the line of broker " + broker.id() + " from it");
        }
        // Blanks or a byte order mark may precede the id.
        String beforeId = "(^|[\r\n])[^\\p{Alnum}#\r\n]*(?=" + broker.id() + "\\s)";
        String marked = Files.readString(file, ISO_8859_1).replaceAll(beforeId, "$0# retired: ");
        // Writing in place keeps links and permissions. The text only grows, so the file is not truncated first.
        Files.writeString(file, marked, ISO_8859_1, StandardOpenOption.WRITE);
    }
}
