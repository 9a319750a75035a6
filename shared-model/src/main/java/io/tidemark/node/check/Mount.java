package io.tidemark.node.check;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of the kernel's table of mounts, {@code /proc/self/mountinfo}.
 *
 * @param number the device's major and minor number, such as {@code 254:1}
 * @param source a device's path, or a server's export
 * @param options those of the mount, followed by those of its file system
 */
public record Mount(Path point, String number, String type, String source, List<String> options) {
    static final Mount UNKNOWN = new Mount(Path.of("/"), "", "unknown", "", List.of());

    private static final Pattern LINE =
            Pattern.compile("\\d+ \\d+ (\\S+) \\S+ (\\S+) (\\S+)(?: \\S+)*? - (\\S+) (\\S*) (\\S+)");

    /** The kernel writes a blank in a path as {@code \040}. */
    private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{3})");

    /** Returns the mount that holds a path without links. Of mounts at the same point, the last one hides the others. */
    public static Mount of(Path real, String table) {
        Mount found = UNKNOWN;
        for (String line : table.lines().toList()) {
            Matcher fields = LINE.matcher(line);
            if (fields.matches()) {
                Path point = Path.of(unescaped(fields.group(2)));
                if (real.startsWith(point) && point.getNameCount() >= found.point.getNameCount()) {
                    List<String> options = List.of((fields.group(3) + "," + fields.group(6)).split(",", -1));
                    found = new Mount(point, fields.group(1), fields.group(4), fields.group(5), options);
                }
            }
        }
        return found;
    }

    private static String unescaped(String path) {
        return OCTAL.matcher(path)
                .replaceAll(code -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
    }
}
