import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Rewrites jars without the native libraries that a package does not need: {@code java SlimJars.java runtime|junit
 * JAR...}. Entries are stored uncompressed, so that the package compresses better as a whole, and classes load faster.
 */
final class SlimJars {
    private static final Pattern NATIVE = Pattern.compile(".*\\.(so|a|dll|dylib|jnilib)");
    private static final Map<String, String> SYSTEMS =
            Map.of("Linux", "linux|native_epoll", "Mac OS X", "osx|darwin|mac|kqueue");
    private static final Map<String, String> PROCESSORS =
            Map.of("amd64", "x86_64|amd64|linux64|win64", "x86_64", "x86_64|amd64", "aarch64", "aarch_?64|arm64");

    /** Similar classes compress better side by side. The manifest and signatures stay in front, in their order. */
    private static final Comparator<ZipEntry> ORDER =
            Comparator.comparing(entry -> entry.getName().startsWith("META-INF/") ? "" : entry.getName());

    private SlimJars() {}

    public static void main(String[] arguments) throws IOException {
        Predicate<String> needed = arguments[0].equals("junit") ? SlimJars::isForTests : SlimJars::isForThisPlatform;
        for (String jar : List.of(arguments).subList(1, arguments.length)) {
            rewrite(Path.of(jar), needed);
        }
    }

    private static void rewrite(Path jar, Predicate<String> needed) throws IOException {
        Path smaller = Path.of(jar + ".new");
        try (ZipFile in = new ZipFile(jar.toFile());
                ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(smaller)))) {
            for (ZipEntry entry : in.stream().sorted(ORDER).toList()) {
                String name = entry.getName().toLowerCase(Locale.ROOT);
                if (!NATIVE.matcher(name).matches() || needed.test(name)) {
                    ZipEntry stored = new ZipEntry(entry);
                    stored.setMethod(ZipEntry.STORED);
                    stored.setCompressedSize(entry.getSize());
                    out.putNextEntry(stored);
                    in.getInputStream(entry).transferTo(out);
                }
            }
        }
        Files.move(smaller, jar, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Keeps the libraries of all systems or processors if this one is not in the tables. */
    private static boolean isForThisPlatform(String library) {
        boolean musl = Files.exists(Path.of("/etc/alpine-release"));
        return names(library, SYSTEMS.getOrDefault(System.getProperty("os.name"), ""))
                && names(library, PROCESSORS.getOrDefault(System.getProperty("os.arch"), ""))
                && !names(library, musl ? "android" : "android|musl");
    }

    /**
     * A team shares the JUnit library, so it serves every system on the common processors. A build on another processor
     * keeps the libraries of all. Test clusters have no TLS, and so need no BoringSSL.
     */
    private static boolean isForTests(String library) {
        boolean common = PROCESSORS.containsKey(System.getProperty("os.arch"));
        return !names(library, "tcnative") && (!common || names(library, String.join("|", PROCESSORS.values())));
    }

    private static boolean names(String file, String words) {
        return Pattern.compile(words).matcher(file).find();
    }
}
