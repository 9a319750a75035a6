package io.tidemark.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.PATH;

import io.tidemark.drill.ScriptsTest.Result;
import io.tidemark.quorum.app.ControllerMain;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import net.jpountz.lz4.LZ4Factory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how an installation records its class archives, and when its nodes use them. */
@Tag("long")
class ClassArchivesScriptTest {
    private static final Path SCRIPTS =
            Path.of("..").toAbsolutePath().normalize().resolve("scripts");

    @TempDir
    private Path installation;

    @BeforeEach
    void install() throws IOException {
        for (String folder : List.of("bin", "lib", "jdk/bin")) {
            Files.createDirectories(installation.resolve(folder));
        }
        for (String script : List.of("class-archives.sh", "lib.sh")) {
            Files.copy(SCRIPTS.resolve(script), installation.resolve("bin/" + script));
        }
    }

    @Test
    void runThatEndsEarlyIsRepeated() throws Exception {
        Result result = record("if [ -e ../tried ]; then echo classes >\"$archive\"; else touch ../tried; fi");
        assertThat(result.status()).isZero();
        assertThat(result.err()).isEmpty();
        try (Stream<Path> archives = Files.list(installation.resolve("archives"))) {
            assertThat(archives).singleElement(PATH).hasContent("classes\n");
        }
    }

    @Test
    void reasonIsPrintedIfNoArchiveCanBeCreated() throws Exception {
        Result result = record("echo 'first words'; echo 'no memory left'; exit 3");
        assertThat(result.status()).as("a node starts without it").isZero();
        assertThat(result.err())
                .isEqualTo("no class archive for a controller was made, it starts without one: no memory left\n");
        assertThat(installation.resolve("archives")).isEmptyDirectory();
    }

    @Test
    void firstCommandOnATerminalRecordsTheArchives() throws Exception {
        Path recorder = installation.resolve("bin/class-archives.sh");
        Files.writeString(recorder, "#!/bin/sh\necho \"$@\" >>\"$0.calls\"\n");
        assertThat(recorder.toFile().setExecutable(true)).isTrue();
        String command = "has_spare_memory() { true; }; client_options; record_missing_archives";
        String onTerminal = "export -f $(compgen -A function); export ROOT CLASS_ARCHIVES JAVA_RELEASE;"
                + " SHELL=bash script -qec '" + command + "' /dev/null </dev/null";

        assertThat(withLibrary(command + " 2>&1")).as("a script").isEmpty();
        assertThat(withLibrary(onTerminal.replace("{ true; }", "{ false; }")))
                .as("little memory")
                .isEmpty();
        assertThat(withLibrary(onTerminal)).contains("in the background");
        assertThat(withLibrary(onTerminal)).as("the second command").isEmpty();
        Awaitility.await()
                .untilAsserted(
                        () -> assertThat(Path.of(recorder + ".calls")).hasContent("--missing cli broker controller"));
    }

    @Test
    void nodeWarnsOfAnArchiveThatDoesNotFit() throws Exception {
        // This library has a small jar, and a main method that ends at once.
        Path jar = installJarOf(LZ4Factory.class);
        String warning = "warning: the class archive of the controller does not fit";
        assertThat(startOfAController()).doesNotContain(warning);
        Files.createDirectories(installation.resolve("archives"));
        withLibrary(
                "\"$JAVA\" \"${LIBRARY_OPTIONS[@]}\" -XX:+UseSerialGC -XX:AOTCacheOutput=\"$(archive_of controller)\" -cp \"$CLASS_PATH\" "
                        + LZ4Factory.class.getName());
        assertThat(startOfAController()).doesNotContain(warning);
        Files.setLastModifiedTime(jar, FileTime.fromMillis(1_000_000));
        assertThat(startOfAController()).contains(warning, "tidemark cache");
    }

    /** Returns the output of a controller that ends early, because its directory is not formatted. */
    private String startOfAController() throws Exception {
        Path file = Files.write(
                installation.resolve("node.properties"),
                List.of(
                        "process.roles=controller",
                        "node.id=1",
                        "controller.quorum.voters=1@127.0.0.1:1",
                        "log.dirs=" + installation.resolve("data")));
        String output =
                withLibrary("jvm_options controller \"$ROOT/logs\" -Dlog4j2.level=off; \"$JAVA\" \"${JVM_OPTIONS[@]}\""
                        + " -cp \"$CLASS_PATH:" + System.getProperty("java.class.path") + "\" "
                        + ControllerMain.class.getName() + " '" + file + "' 2>&1 || true");
        assertThat(output).contains("format");
        return output;
    }

    /** Java compares an archive only with the jars that its classes came from, so the program runs from the copy. */
    private Path installJarOf(Class<?> program) throws Exception {
        URL jar = program.getProtectionDomain().getCodeSource().getLocation();
        return Files.copy(Path.of(jar.toURI()), installation.resolve("lib/program.jar"));
    }

    /** Runs commands with lib.sh and the real Java. */
    private String withLibrary(String commands) throws Exception {
        Result result = ScriptsTest.run(
                List.of(
                        "-euc",
                        "source \"$0\"; require_java; require_class_path; " + commands,
                        installation.resolve("bin/lib.sh").toString()),
                Map.of("JAVA_HOME", System.getProperty("java.home")));
        assertThat(result.status()).as(result.out() + result.err()).isZero();
        return result.out();
    }

    /**
     * @param node commands of the stand-in for Java when it should run a node and record its classes in
     *     {@code $archive}
     */
    private Result record(String node) throws Exception {
        Path java = installation.resolve("jdk/bin/java");
        Files.write(
                java,
                List.of(
                        "#!/bin/bash",
                        "case \"$*\" in *-version*) echo 'openjdk version \"25.0.1\"' >&2; exit 0 ;; esac",
                        "archive=$(sed -n 's/.*-XX:AOTCacheOutput=\\([^ ]*\\).*/\\1/p' <<<\"$*\")",
                        "[ -n \"$archive\" ] || exit 0",
                        "cd \"$(dirname \"$archive\")\"",
                        node));
        assertThat(java.toFile().setExecutable(true)).isTrue();
        return ScriptsTest.run(
                List.of(installation.resolve("bin/class-archives.sh").toString(), "controller"),
                Map.of("JAVA_HOME", installation.resolve("jdk").toString()));
    }
}
