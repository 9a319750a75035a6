package io.tidemark.config;

import com.google.common.base.CharMatcher;
import com.google.common.base.Utf8;
import com.google.common.primitives.Bytes;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.PropertyResourceBundle;
import java.util.ResourceBundle;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads the text files that users name. They are in UTF-8, and properties may also be in Latin-1. */
public final class SavedText {
    /** The size of the largest file, so that a wrong path does not fill the memory. scripts/inventory.sh has the same. */
    private static final int MOST_BYTES = 1 << 20;

    /** Windows' editors begin a file in UTF-8 with this mark, which would become part of the first key or of a password. */
    private static final Pattern MARK = Pattern.compile("(?m)^\\xEF\\xBB\\xBF");

    /** A file's bytes are not text in the expected encoding. The message has the remedy. */
    public static final class EncodingException extends IOException {
        private static final long serialVersionUID = 1L;

        private EncodingException(Path file) {
            super(file.getFileName() + " is not text in UTF-8; save it as UTF-8");
        }
    }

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

    /** Reads a file in UTF-8. */
    public static String read(Path file) throws IOException {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(textBytes(file)))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new EncodingException(file);
        }
    }

    /** Reads a file of which only the ASCII characters matter, such as its keys. */
    public static String ascii(Path file) throws IOException {
        return new String(textBytes(file), StandardCharsets.US_ASCII);
    }

    /** Reads a properties file, and strips its values. */
    public static Map<String, String> properties(Path file) throws IOException {
        return properties(textBytes(file));
    }

    static Map<String, String> properties(byte[] text) throws IOException {
        if (!Utf8.isWellFormed(text)
                && new String(text, StandardCharsets.ISO_8859_1).lines().anyMatch(SavedText::isBeyondAsciiInUtf8)) {
            throw new IOException("it has lines in UTF-8 and lines in another encoding; save all of it as UTF-8");
        }
        // Without a last line end, the decoder would take a last letter in Latin-1 for half a character.
        ResourceBundle parsed =
                new PropertyResourceBundle(new ByteArrayInputStream(Bytes.concat(text, new byte[] {'\n'})));
        Map<String, String> values = new TreeMap<>();
        parsed.keySet().forEach(key -> values.put(key, parsed.getString(key).strip()));
        return values;
    }

    private static boolean isBeyondAsciiInUtf8(String bytes) {
        return !CharMatcher.ascii().matchesAllOf(bytes)
                && Utf8.isWellFormed(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Refuses a file with a zero byte, as UTF-16 has them, because it would pass for properties with unknown keys. */
    static byte[] textBytes(Path file) throws IOException {
        byte[] bytes = bytes(file);
        if (Bytes.contains(bytes, (byte) 0)) {
            throw new EncodingException(file);
        }
        return MARK.matcher(new String(bytes, StandardCharsets.ISO_8859_1))
                .replaceAll("")
                .getBytes(StandardCharsets.ISO_8859_1);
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
