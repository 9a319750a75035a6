package io.tidemark.config;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads text files as editors save them: in UTF-8 with or without a byte order mark, or in Latin-1. */
public final class SavedText {
    /** The size of the largest file, so that a wrong path does not fill the memory. scripts/inventory.sh has the same. */
    private static final int MOST_BYTES = 1 << 20;

    private SavedText() {}

    /** Reads a file that a user has named, also if it is a pipe. Throws IOException if it is too large. */
    public static byte[] bytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MOST_BYTES + 1);
            if (bytes.length > MOST_BYTES) {
                throw new IOException(file.getFileName() + " is larger than 1 MiB; is it the right file?");
            }
            return bytes;
        }
    }

    /** Decodes each line by itself, because several editors may have written one file. Lines end with LF. */
    public static String read(Path file) throws IOException {
        String bytes = new String(bytes(file), StandardCharsets.ISO_8859_1);
        if (bytes.indexOf('\0') >= 0) {
            throw new IOException("it is in UTF-16, or is no text; save it as UTF-8");
        }
        return bytes.lines().map(SavedText::decoded).collect(Collectors.joining("\n", "", "\n"));
    }

    /** Reads a properties file, and strips its values. */
    public static Map<String, String> properties(Path file) throws IOException {
        return properties(file, new Properties());
    }

    static Map<String, String> properties(Path file, Properties parser) throws IOException {
        parser.load(new StringReader(read(file)));
        Map<String, String> values = new TreeMap<>();
        parser.forEach((key, value) -> values.put((String) key, ((String) value).strip()));
        return values;
    }

    /** Returns the line of a properties file that gives the key this value. */
    public static String line(String key, String value) {
        return escaped(key).replaceAll("[ :=#!]", "\\\\$0") + "=" + escaped(value);
    }

    /** True if the value of the key is a path, or a list of paths. */
    static boolean isPath(String key) {
        return key.matches(".*\\.(dirs?|location|file)");
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
    }

    private static String decoded(String latin1) {
        try {
            String line = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(StandardCharsets.ISO_8859_1.encode(latin1))
                    .toString();
            return line.startsWith("\uFEFF") ? line.substring(1) : line;
        } catch (CharacterCodingException noUtf8) {
            return latin1;
        }
    }

    /**
     * Replaces {@code ~/} at the start of each path among these values by the home directory. A path that exists below
     * a folder named {@code ~} stays, because earlier releases have stored data there.
     */
    public static Map<String, String> withHome(Map<String, String> values) {
        return withHome(values, System.getenv().getOrDefault("HOME", System.getProperty("user.home")));
    }

    static Map<String, String> withHome(Map<String, String> values, String home) {
        Map<String, String> expanded = new TreeMap<>(values);
        expanded.replaceAll((key, value) -> {
            if (key.endsWith(".dirs") || key.equals("log.dir")) {
                return value.contains("~/") ? listWithHome(value, home) : value;
            }
            return isPath(key) ? withHome(value, home) : value;
        });
        return expanded;
    }

    /** If the start of a list exists in both places, the home directory wins, because version 0.3 stored data there. */
    private static String listWithHome(String list, String home) {
        List<String> paths = new ArrayList<>(DiskConfig.ENTRIES.splitToList(list));
        if (list.startsWith("~/") && list.contains(",")) {
            String atHome = home + paths.get(0).substring(1);
            if (new File(atHome).exists()) {
                paths.set(0, atHome);
            }
        }
        paths.replaceAll(path -> withHome(path, home));
        return String.join(",", paths);
    }

    private static String withHome(String path, String home) {
        return path.startsWith("~/") && !new File(path).exists() ? home + path.substring(1) : path;
    }
}
