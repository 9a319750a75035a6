import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Rewrites jars without the native libraries of other platforms than this one: {@code java OnePlatform.java JAR...}.
 * Entries are stored uncompressed, so that the package compresses better as a whole, and classes load faster.
 */
final class OnePlatform {
    private static final Pattern NATIVE = Pattern.compile(".*\\.(so|a|dll|dylib|jnilib)");
    private static final Map<String, String> SYSTEMS = Map.of("Linux", "linux|native_epoll", "Mac OS X", "osx|darwin|mac|kqueue");
    private static final Map<String, String> PROCESSORS =
            Map.of("amd64", "x86_64|amd64|linux64", "x86_64", "x86_64|amd64", "aarch64", "aarch_?64|arm64");

    /** Similar classes compress better side by side. The manifest and signatures stay in front, in their order. */
    private static final Comparator<ZipEntry> ORDER =
            Comparator.comparing(entry -> entry.getName().startsWith("META-INF/") ? "" : entry.getName());

    private OnePlatform() {}

    public static void main(String[] jars) throws IOException {
        for (String jar : jars) {
            Path smaller = Path.of(jar + ".new");
            try (ZipFile in = new ZipFile(jar);
                    ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(smaller)))) {
                for (ZipEntry entry : in.stream().sorted(ORDER).toList()) {
                    if (isNeeded(entry.getName().toLowerCase(Locale.ROOT))) {
                        ZipEntry stored = new ZipEntry(entry);
                        stored.setMethod(ZipEntry.STORED);
                        stored.setCompressedSize(entry.getSize());
                        out.putNextEntry(stored);
                        in.getInputStream(entry).transferTo(out);
                    }
                }
            }
            Files.move(smaller, Path.of(jar), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Keeps the libraries of all systems or processors if this one is not in the tables. */
    private static boolean isNeeded(String name) {
        if (!NATIVE.matcher(name).matches()) {
            return true;
        }
        boolean musl = Files.exists(Path.of("/etc/alpine-release"));
        return names(name, SYSTEMS.getOrDefault(System.getProperty("os.name"), ""))
                && names(name, PROCESSORS.getOrDefault(System.getProperty("os.arch"), ""))
                && !names(name, musl ? "android" : "android|musl");
    }

    private static boolean names(String file, String words) {
        return Pattern.compile(words).matcher(file).find();
    }
}
