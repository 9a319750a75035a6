package io.tidemark.tool.apply;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds and reads the files that the option {@code -f} names. */
public final class DefinitionFiles {
    /** Keeps a wrong path from filling the memory. */
    private static final int MOST_BYTES = 32 << 20;

    private DefinitionFiles() {}

    /** @param names files, folders, and a dash for {@code input} */
    public static void read(List<String> names, InputStream input, Documents documents) throws IOException {
        Set<Object> seen = new HashSet<>();
        for (String name : names) {
            if (name.equals("-")) {
                read("the standard input", input, documents);
            } else {
                read(Path.of(name), seen, documents);
            }
        }
    }

    /** @param seen keeps a link, or a file that is also in a named folder, from counting twice */
    private static void read(Path path, Set<Object> seen, Documents documents) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
        if (!seen.add(attributes.fileKey())) {
            return;
        } else if (!attributes.isDirectory()) {
            try (InputStream content = Files.newInputStream(path)) {
                read(path.toString(), content, documents);
            }
            return;
        }
        for (Path child : MoreFiles.listFiles(path).stream().sorted().toList()) {
            String name = child.getFileName().toString();
            if (!name.startsWith(".") && (Files.isDirectory(child) || name.matches("(?i).*\\.(ya?ml|json)"))) {
                read(child, seen, documents);
            }
        }
    }

    private static void read(String name, InputStream content, Documents documents) throws IOException {
        byte[] bytes = content.readNBytes(MOST_BYTES + 1);
        if (bytes.length > MOST_BYTES) {
            throw new IOException(name + " is larger than 32 MiB; split it");
        }
        documents.read(name, bytes);
    }
}
