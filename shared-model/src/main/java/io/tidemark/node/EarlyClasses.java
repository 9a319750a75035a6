package io.tidemark.node;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads classes while a node starts, so that its first produce request or leader change does not wait for them. This
 * also puts them into the class archive, which is recorded by a run without clients.
 */
public final class EarlyClasses {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyClasses.class);
    private static final String SUFFIX = ".class";

    private EarlyClasses() {}

    /**
     * Loads and initializes the classes whose names begin with one of the prefixes, and returns their names. A jar that
     * cannot be listed is only logged, because a node also works if its classes are loaded later.
     *
     * @param neighbour any class in the jar or folder that is searched
     */
    public static List<String> load(Class<?> neighbour, String... prefixes) {
        List<String> loaded = new ArrayList<>();
        try {
            for (String file : filesBeside(neighbour)) {
                String name = file.replace('/', '.');
                if (name.endsWith(SUFFIX) && startsWithAny(name, prefixes)) {
                    name = name.substring(0, name.length() - SUFFIX.length());
                    loaded.add(Class.forName(name).getName());
                }
            }
        } catch (IOException | URISyntaxException | ClassNotFoundException | RuntimeException e) {
            LOG.warn("cannot load classes in advance, so the first requests will be slower: {}", e.toString());
        }
        return loaded;
    }

    private static boolean startsWithAny(String name, String[] prefixes) {
        for (String prefix : prefixes) {
            if (name.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    private static List<String> filesBeside(Class<?> neighbour) throws IOException, URISyntaxException {
        Path source = Path.of(
                neighbour.getProtectionDomain().getCodeSource().getLocation().toURI());
        if (Files.isDirectory(source)) {
            try (Stream<Path> files = Files.walk(source)) {
                return files.map(file -> source.relativize(file).toString().replace(File.separatorChar, '/'))
                        .toList();
            }
        }
        try (ZipFile jar = new ZipFile(source.toFile())) {
            return jar.stream().map(ZipEntry::getName).toList();
        }
    }
}
