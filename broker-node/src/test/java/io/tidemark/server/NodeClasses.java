package io.tidemark.server;

import io.tidemark.server.ProcessCluster.Run;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Packs the classes of this build in the form that nodes load fastest: in jars, with an archive of the classes that a node
 * needs. Tests start hundreds of nodes and tools as processes, which spend most of their time on loading classes.
 */
public final class NodeClasses {
    /** Parts of the names of entries in the class path that only tests need. */
    static final List<String> OF_TESTS = List.of(
            "test-classes",
            "-tests.jar",
            "jazzer",
            "byte-buddy",
            "archunit",
            "junit",
            "jqwik",
            "assertj",
            "jmx_prometheus");

    private static final Path SCRIPTS =
            Path.of("..", "scripts").toAbsolutePath().normalize();
    private static final Path FOLDER = Path.of("target", "node-classes").toAbsolutePath();
    private static final Path MADE_OF = FOLDER.resolve("made-of");

    private static boolean made;

    private NodeClasses() {}

    /** Returns the environment for scripts that start nodes. */
    public static synchronized Map<String, String> environment() {
        if (!made) {
            makeOnce();
            made = true;
        }
        // These nodes end before the work of the slow compiler pays off.
        return Map.of(
                // Tests that read the output as one text do not expect the line that names the cluster.
                "TIDEMARK_NAMED",
                "yes",
                "TIDEMARK_CLASSPATH",
                FOLDER.resolve("lib") + "/*",
                // Beside TIDEMARK_CLASSPATH, lib.sh leaves this variable as it is. Nodes and tools both follow it.
                "CLASS_ARCHIVES",
                FOLDER.resolve("archives").toString(),
                "TIDEMARK_JVM_OPTS",
                "-XX:TieredStopAtLevel=1");
    }

    /** Other processes run tests of the same build at the same time. */
    private static void makeOnce() {
        try {
            Files.createDirectories(FOLDER.getParent());
            try (FileChannel file = FileChannel.open(
                            FOLDER.resolveSibling("node-classes.lock"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
                    FileLock lock = file.lock()) {
                String sources = sources();
                if (!lock.isValid()
                        || !Files.exists(MADE_OF)
                        || !Files.readString(MADE_OF).equals(sources)) {
                    make();
                    Files.writeString(MADE_OF, sources);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<Path> entries() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> OF_TESTS.stream().noneMatch(entry::contains))
                .map(Path::of)
                .filter(Files::exists)
                .distinct()
                .toList();
    }

    /** Returns each entry of the class path with the time of its last change. */
    private static String sources() throws IOException {
        StringBuilder sources = new StringBuilder();
        for (Path entry : entries()) {
            try (Stream<Path> files = Files.walk(entry)) {
                long newest = files.mapToLong(file -> file.toFile().lastModified())
                        .max()
                        .orElse(0);
                sources.append(entry).append(' ').append(newest).append('\n');
            }
        }
        return sources.toString();
    }

    private static void make() throws IOException, InterruptedException {
        if (Files.exists(FOLDER)) {
            try (Stream<Path> files = Files.walk(FOLDER)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
        Path library = Files.createDirectories(FOLDER.resolve("lib"));
        int count = 0;
        for (Path entry : entries()) {
            count++;
            if (Files.isDirectory(entry)) {
                pack(entry, library.resolve(count + ".jar"));
            } else {
                Files.createSymbolicLink(library.resolve(count + "-" + entry.getFileName()), entry);
            }
        }
        // As an installation has them.
        Path programs = Files.createDirectories(FOLDER.resolve("bin"));
        for (String script : List.of("class-archives.sh", "lib.sh")) {
            Files.createSymbolicLink(programs.resolve(script), SCRIPTS.resolve(script));
        }
        Files.createSymbolicLink(FOLDER.resolve("config"), SCRIPTS.resolveSibling("config"));
        Run archives = ProcessCluster.run(
                List.of(programs.resolve("class-archives.sh").toString(), "broker"), Map.of(), FOLDER, 400);
        // Nodes also work without an archive, only slower.
        if (archives.status() != 0) {
            throw new IllegalStateException(archives.output());
        }
        // The recorded node has both roles.
        try (Stream<Path> recorded = Files.list(FOLDER.resolve("archives"))) {
            for (Path archive : recorded.toList()) {
                String name = archive.getFileName().toString().replace("broker-", "controller-");
                Files.createSymbolicLink(archive.resolveSibling(name), archive.getFileName());
            }
        }
    }

    private static void pack(Path classes, Path jar) throws IOException {
        try (Stream<Path> files = Files.walk(classes);
                OutputStream file = Files.newOutputStream(jar);
                ZipOutputStream packed = new ZipOutputStream(file)) {
            packed.setLevel(1);
            for (Path each : files.filter(Files::isRegularFile).toList()) {
                packed.putNextEntry(new ZipEntry(classes.relativize(each).toString()));
                Files.copy(each, packed);
            }
        }
    }
}
