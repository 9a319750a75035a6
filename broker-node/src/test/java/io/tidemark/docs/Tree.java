package io.tidemark.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Lists the files of the source tree or of an unpacked package, without git. */
public record Tree(Path root) {
    /** The source tree; tests run in the folder of their module. */
    static final Tree SOURCES = new Tree(Path.of("..").toAbsolutePath().normalize());

    /** Builds, clusters and package managers create these folders. */
    private static final Set<String> CREATED = Set.of("target", "data", "logs", "node_modules");

    public List<Path> files() {
        List<Path> files = new ArrayList<>();
        collect(root, files);
        return files;
    }

    List<Path> filesEndingIn(String ending) {
        return files().stream().filter(file -> file.toString().endsWith(ending)).toList();
    }

    /** Returns the path below the root. */
    String name(Path file) {
        return root.relativize(file).toString();
    }

    /** Returns the text of a file. Bytes that are no UTF-8 are replaced. */
    public static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void collect(Path folder, List<Path> files) {
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.sorted().toList()) {
                String name = entry.getFileName().toString();
                boolean hidden = name.startsWith(".") && !name.equals(".ci");
                if (hidden || CREATED.contains(name) || Files.isSymbolicLink(entry)) {
                    continue;
                }
                if (Files.isDirectory(entry)) {
                    collect(entry, files);
                } else {
                    files.add(entry);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
