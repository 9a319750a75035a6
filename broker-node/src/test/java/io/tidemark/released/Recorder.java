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
 * Records the interfaces of the last release, from its sources and its running jars, into the folder of resources against
 * which {@link ReleasedInterfacesTest} checks later versions.
 */
final class Recorder {
    private final Path jars;
    private final Path work;
    private final Build build;

    Recorder(Path work) throws IOException, InterruptedException {
        Release built = Release.require(Release.LAST, work);
        this.jars = built.jars();
        this.work = work;
        this.build = new Build(built.root(), built.environment());
    }

    void record() throws Exception {
        Files.createDirectories(Build.RECORDED);
        write("scripts.txt", bash("cd \"$ROOT\"; find scripts -maxdepth 1 -type f -name '*.sh' -perm -u+x | sort"));
        // A field that the manual does not name may change.
        write(
                "fields.txt",
                bash("fields-in-sources | grep -xFf <(grep -rhoE --exclude-dir=internals '\\w+' \"$ROOT/docs\")"));
        copyConfiguration();
        try (URLClassLoader loader = classes()) {
            write("junit.txt", Declared.junit(loader).lines());
        }
        write("options.txt", Declared.options(build.root()).lines());
        write("console-objects.txt", Declared.consoleObjects(build.root()));
        write("values.txt", Declared.chartValues(build.root()).lines());
        for (String file : List.of("calls.txt", "session.txt", "commands.txt", "copies.txt")) {
            try (Steps steps = new Steps(build, Files.createTempDirectory(work, "session"))) {
                write(file, steps.run(file, new Offer()).lines());
            }
        }
    }

    /** Copies without comments, except for the keys that a node's file shows as comments. */
    private void copyConfiguration() throws IOException, InterruptedException {
        bash("cd \"$ROOT/config\"; for file in *.conf *.properties; do grep -E '^([^#]|#[a-z][a-z0-9._-]*=)' $file"
                + " >\"$RELEASED/" + Release.LAST + "/$file\"; done");
        write(
                "drills.yaml",
                bash("for file in \"$ROOT\"/config/drills/*.yaml; do echo ---; grep -v '^ *#' \"$file\"; done"));
    }

    private URLClassLoader classes() throws IOException {
        List<URL> classPath = new ArrayList<>();
        try (Stream<Path> files = Files.list(jars)) {
            for (Path jar : files.toList()) {
                classPath.add(jar.toUri().toURL());
            }
        }
        return new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private static void write(String file, List<String> lines) throws IOException {
        Files.write(Build.RECORDED.resolve(file), lines);
    }

    private List<String> bash(String command) throws IOException, InterruptedException {
        Build.Result result = build.bash("set -e -o pipefail; " + command, work);
        assertThat(result.status()).as("%s%n%s", command, result.err()).isZero();
        return result.out().lines().toList();
    }
}
