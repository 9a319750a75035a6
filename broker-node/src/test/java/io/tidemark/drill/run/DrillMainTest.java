package io.tidemark.drill.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.drill.DrillException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Tests the exit status of the drill runner. */
@Tag("cluster")
class DrillMainTest {
    private static final int NOT_RUN = 3;

    private static final String DRILL = """
            name: small
            promise: Nothing is lost.
            cluster: {topics: [{name: t}]}
            workload: {producers: [{name: p, acks: all}]}
            steps: []
            length: 1s
            """;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            classes = {
                UncheckedIOException.class,
                NullPointerException.class,
                OutOfMemoryError.class,
                StackOverflowError.class
            })
    void failedRunnerExitsWithNotRun(Class<? extends Throwable> what) {
        Callable<Integer> broken = () -> {
            if (what == UncheckedIOException.class) {
                throw new UncheckedIOException(new java.io.IOException("broken"));
            }
            DrillMainTest.<RuntimeException>raise(what.getDeclaredConstructor().newInstance());
            return 0;
        };
        assertThat(DrillMain.status(new CommandLine(CommandSpec.wrapWithoutInspection(broken))))
                .isEqualTo(NOT_RUN);
    }

    @Test
    void failedThreadIsNoticed() throws Exception {
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        try {
            Breakdowns breakdowns = Breakdowns.watch();
            breakdowns.check();
            Thread reader =
                    new Thread(() -> DrillMainTest.<RuntimeException>raise(new OutOfMemoryError("broken")), "reader");
            reader.start();
            reader.join();
            assertThatThrownBy(breakdowns::check)
                    .isInstanceOf(DrillException.class)
                    .hasMessageContaining("reader: java.lang.OutOfMemoryError");
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
        }
    }

    @Test
    void unreadableFileIsNotRun() {
        assertThat(DrillMain.status(
                        new CommandLine(new DrillMain()),
                        "--list",
                        directory.resolve("none.yaml").toString()))
                .isEqualTo(NOT_RUN);
    }

    @Test
    void wrongFlagIsNotBlamedOnTheFile() throws Exception {
        Path file = Files.writeString(directory.resolve("small.yaml"), DRILL);
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        PrintStream before = System.err;
        System.setErr(new PrintStream(errors, true, UTF_8));
        try {
            assertThat(DrillMain.status(new CommandLine(new DrillMain()), "--minutes", "5", file.toString()))
                    .isEqualTo(2);
        } finally {
            System.setErr(before);
        }
        assertThat(errors.toString(UTF_8)).contains("drill: --minutes is for a soak");
    }

    /** The run ends after it has written the inventory, because there is no script that creates a cluster. */
    private String inventoryOf(String drill, String... options) throws Exception {
        Path work = Files.createTempDirectory(directory, "work");
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of("--scripts", directory.resolve("scripts").toString(), "--work", work.toString()));
        words.addAll(List.of("--report", work.toString()));
        words.add(Files.writeString(work.resolve("small.yaml"), drill).toString());
        DrillMain.status(new CommandLine(new DrillMain()), words.toArray(String[]::new));
        return Files.readString(work.resolve(ClusterMaker.INVENTORY));
    }

    @Test
    void seedChoosesTheLoopsOfEachBroker() throws Exception {
        assertThat(inventoryOf(DRILL, "--seed", "803809263"))
                .contains("broker-1 num.network.threads=1\n")
                .contains("broker-2 num.network.threads=2\n")
                .contains("broker-3 num.network.threads=8\n");
        assertThat(inventoryOf(DRILL)).containsPattern("broker-1 num.network.threads=[1238]\n");
    }

    @Test
    void loopsOfTheFileAreKept() throws Exception {
        String drill = DRILL.replace("cluster: {", "cluster: {settings: {broker: {num.network.threads: 5}}, ");
        assertThat(inventoryOf(drill))
                .contains("set broker num.network.threads=5")
                .containsOnlyOnce("num.network.threads");
    }

    /** The run fails because there is no script that creates a cluster. */
    @Test
    void runWithoutVerdictLeavesNoEarlierReport() throws Exception {
        Path file = Files.writeString(directory.resolve("small.yaml"), DRILL);
        for (String kind : new String[] {"txt", "json", "html"}) {
            Files.writeString(directory.resolve("small." + kind), "HELD");
        }
        int status = DrillMain.status(
                new CommandLine(new DrillMain()),
                "--scripts",
                directory.resolve("scripts").toString(),
                "--work",
                Files.createDirectory(directory.resolve("work")).toString(),
                "--report",
                directory.toString(),
                file.toString());
        assertThat(status).isEqualTo(NOT_RUN);
        assertThat(directory.resolve("small.txt")).doesNotExist();
        assertThat(directory.resolve("small.json")).doesNotExist();
        assertThat(directory.resolve("small.html")).doesNotExist();
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> void raise(Throwable what) throws T {
        throw (T) what;
    }
}
