package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Records the interfaces of a release, from its sources and its running jars, into the folder of resources against
 * which {@link ReleasedInterfacesTest} checks later versions.
 */
final class Recorder {
    private final String release;
    private final Path jars;
    private final Path work;
    private final Path folder;
    private final Build build;

    /** @param releases all releases, oldest first */
    Recorder(String release, List<String> releases, Path work) throws IOException, InterruptedException {
        assertThat(releases).as("releases.txt").contains(release);
        Release built = Release.require(release, work);
        this.release = release;
        this.jars = built.jars();
        this.work = work;
        this.folder = Files.createDirectories(Build.RELEASED.resolve(release));
        this.build = new Build(built.root(), built.environment(), releases.subList(0, releases.indexOf(release) + 1));
    }

    void record() throws Exception {
        Files.writeString(
                folder.resolve("scripts.txt"),
                bash("cd \"$ROOT\"; find -L scripts -maxdepth 2 -name '*.sh' -perm -u+x | sort"));
        Files.writeString(folder.resolve("fields.txt"), bash("fields-in-sources"));
        copyConfiguration();
        try (URLClassLoader loader = classes()) {
            writeNews("mains.txt", Mains.of(mainClasses(), loader));
            // The command, the console and the API for JUnit came with 0.3.
            if (Files.exists(build.root().resolve("scripts/tidemark"))) {
                writeNews("junit.txt", Declared.junit(loader));
                writeNews("options.txt", Declared.options(build.root()));
                Files.write(folder.resolve("console-objects.txt"), Declared.consoleObjects(build.root()));
                recordSession("commands.txt");
            }
        }
        // The chart, backups, the tier and mirrors came with 0.4.
        if (Files.exists(build.root().resolve(Declared.VALUES))) {
            writeNews("values.txt", Declared.chartValues(build.root()));
            recordSession("copies.txt");
        }
        recordCalls();
        recordSession("session.txt");
    }

    private void recordSession(String file) throws Exception {
        try (Steps steps = new Steps(build, Files.createTempDirectory(work, "session"))) {
            writeNews(file, steps.run(file, new Offer()));
        }
    }

    private void recordCalls() throws Exception {
        Files.writeString(
                folder.resolve("figures.txt"),
                bash("find \"$ROOT\" -path '*/bench/Figure.java' -exec sed -nE 's/^ +([A-Z0-9_]+)\\(.*/\\1/p' {} +"));
        // A release may have lost a call of an earlier one. The sources must pass those of all.
        try (Steps steps = new Steps(new Build(build.root(), build.environment(), List.of(release)), work)) {
            writeNews("calls.txt", steps.run("calls.txt", new Offer()));
        }
    }

    /** Copies without comments, except for the keys that a node's file shows as comments. */
    private void copyConfiguration() throws IOException, InterruptedException {
        bash("cd \"$ROOT/config\"; for file in *.conf *.properties; do grep -E '^([^#]|#[a-z][a-z0-9._-]*=)' $file"
                + " >\"$RELEASED/" + release + "/$file\"; done");
        Files.writeString(
                folder.resolve("drills.yaml"),
                bash("for file in \"$ROOT\"/config/drills/*.yaml; do echo ---; grep -v '^ *#' \"$file\"; done"));
    }

    private List<String> mainClasses() throws IOException, InterruptedException {
        return bash("cd \"$ROOT\"; grep -rl 'static void main(' */src/main/java")
                .lines()
                .map(file -> file.replaceAll(".*/src/main/java/|\\.java$", "").replace('/', '.'))
                .toList();
    }

    private URLClassLoader classes() throws IOException {
        List<URL> classPath = new ArrayList<>();
        try (Stream<Path> files = Files.list(jars)) {
            for (Path jar : files.toList()) {
                classPath.add(jar.toUri().toURL());
            }
        }
        return new URLClassLoader(classPath.toArray(URL[]::new), new OnlyPicocli());
    }

    /** Writes only the names that the earlier releases lack. */
    private void writeNews(String file, Offer offer) throws IOException {
        List<String> earlier = build.releases().subList(0, build.releases().size() - 1);
        Files.write(
                folder.resolve(file),
                offer.without(Offer.ofReleases(earlier, file)).lines());
    }

    private String bash(String command) throws IOException, InterruptedException {
        Build.Result result = build.bash("set -e -o pipefail; " + command, work);
        assertThat(result.status()).as("%s%n%s", command, result.err()).isZero();
        return result.out();
    }

    /** Shares picocli with the release, so that the test can read the annotations of its classes. */
    private static final class OnlyPicocli extends ClassLoader {
        OnlyPicocli() {
            super(getPlatformClassLoader());
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            return name.startsWith("picocli.") ? Class.forName(name) : super.findClass(name);
        }
    }
}
