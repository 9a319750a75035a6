import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.DigestUtils;
import org.cyclonedx.exception.GeneratorException;
import org.cyclonedx.exception.ParseException;

/**
 * Builds every package of one commit, the list of each package's components, and the checksums. It builds in a new
 * clone, so that nothing of an earlier build gets in. {@code dist.sh --release} runs it as {@code Release ROOT VERSION
 * WORK OUT JDK BASE}; the last two may be empty.
 */
final class Release {
    /** Tells the coordinates and licences of the jars. No POM names it, so that other builds do not fetch it. */
    private static final String DESCRIBE = "org.cyclonedx:cyclonedx-maven-plugin:2.9.3:makeAggregateBom";

    private final Path clone;
    /** Collects the files, so that a build that fails leaves no part of a release. */
    private final Path staged;

    private Release(Path work) throws IOException {
        clone = work.resolve("clone");
        staged = Files.createDirectory(work.resolve("staged"));
    }

    public static void main(String[] arguments) throws InterruptedException {
        try {
            Path out = Path.of(arguments[3]);
            if (Files.exists(out) && !(Files.isDirectory(out) && filesOf(out).isEmpty())) {
                throw new IOException(out + " exists; remove it, or name another folder with --out");
            }
            Release release = new Release(Path.of(arguments[2]).toAbsolutePath());
            Instant committed = release.checkOut(arguments[0]);
            ComponentLists lists = new ComponentLists(arguments[1], committed, release.buildJars());
            for (List<String> form : forms(option("--jdk", arguments[4]), option("--base", arguments[5]))) {
                lists.writeFor(release.pack(form));
            }
            release.writeSums();
            release.moveTo(out);
        } catch (IOException | ParseException | GeneratorException e) {
            System.err.println("dist.sh: " + e.getMessage());
            System.exit(1);
        }
    }

    /** Returns the options of dist.sh for each package. The image is first, because its base may be out of reach. */
    private static List<List<String>> forms(List<String> jdk, List<String> base) {
        List<String> runtime = join(List.of("--runtime"), jdk);
        return List.of(
                join(join(List.of("--image"), base), jdk),
                List.of(),
                runtime,
                List.of("--deb"),
                join(List.of("--deb"), runtime),
                List.of("--junit"),
                List.of("--chart"));
    }

    /** Returns the time of the commit. */
    private Instant checkOut(String root) throws IOException, InterruptedException {
        if (!Files.exists(Path.of(root, ".git"))) {
            throw new IOException("a release is built from a commit, but " + root + " is not a git clone");
        }
        String changes = run(List.of("git", "-C", root, "status", "--short", "--untracked-files=no"));
        if (!changes.isEmpty()) {
            throw new IOException("a release is built from a commit; commit or stash these changes:\n" + changes);
        }
        String commit = run(List.of("git", "-C", root, "rev-parse", "HEAD"));
        System.err.println("building the jars of " + commit);
        run(List.of("git", "clone", "--quiet", "--no-checkout", root, clone.toString()));
        run(List.of("git", "-C", clone.toString(), "checkout", "--quiet", "--detach", commit));
        return Instant.ofEpochSecond(Long.parseLong(
                run(List.of("git", "-C", root, "show", "--no-patch", "--no-show-signature", "--format=%ct", commit))));
    }

    /** Returns Maven's descriptions of the jars of a node, and of those of Kafka's tools. */
    private List<Path> buildJars() throws IOException, InterruptedException {
        return List.of(maven(clone, "-Pwithout-tests", "package"), maven(clone.resolve("scripts/kafka-tools")));
    }

    private static Path maven(Path project, String... goals) throws IOException, InterruptedException {
        List<String> maven = List.of("mvn", "-B", "-q", "-Dstyle.color=never", "-f", project.toString());
        run(join(join(maven, List.of(goals)), List.of(DESCRIBE, "-DoutputFormat=json")));
        return project.resolve("target/bom.json");
    }

    private Path pack(List<String> form) throws IOException, InterruptedException {
        Path built = Path.of(run(join(List.of(clone.resolve("scripts/dist.sh").toString()), form)));
        String name = built.getFileName().toString();
        if (name.endsWith(".jar")) {
            String pom = name.replaceFirst("jar$", "pom");
            Files.move(built.resolveSibling(pom), staged.resolve(pom));
        }
        System.err.println("packed " + name);
        return Files.move(built, staged.resolve(name));
    }

    /** Writes the format that {@code sha256sum --check} reads. */
    private void writeSums() throws IOException {
        StringBuilder sums = new StringBuilder();
        for (Path file : filesOf(staged)) {
            try (InputStream in = Files.newInputStream(file)) {
                sums.append(DigestUtils.sha256Hex(in) + "  " + file.getFileName() + "\n");
            }
        }
        Files.writeString(staged.resolve("SHA256SUMS"), sums);
    }

    private void moveTo(Path out) throws IOException {
        Files.createDirectories(out);
        for (Path file : filesOf(staged)) {
            Files.move(file, out.resolve(file.getFileName()));
        }
    }

    /** Returns the command's standard output. Its standard error goes to the user. */
    private static String run(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(Redirect.INHERIT);
        builder.environment().remove("TIDEMARK_CLASSPATH");
        builder.environment().put("TIDEMARK_BUILT", "yes");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8).stripTrailing();
        if (process.waitFor() != 0) {
            throw new IOException(("this step failed: " + String.join(" ", command) + "\n" + output).stripTrailing());
        }
        return output;
    }

    private static List<Path> filesOf(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    private static List<String> option(String name, String value) {
        return value.isEmpty() ? List.of() : List.of(name, value);
    }

    private static List<String> join(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
