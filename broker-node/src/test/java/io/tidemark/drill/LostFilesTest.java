package io.tidemark.drill;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.tidemark.drill.ScriptsTest.Result;
import io.tidemark.server.NodeClasses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A secured cluster serves no record without a login, whichever file its operator loses. The inventory says nothing of
 * security, as that of a colleague who has not pulled yet.
 */
@Tag("long")
class LostFilesTest {
    private static final Path TIDEMARK =
            Path.of("../scripts/tidemark").toAbsolutePath().normalize();
    private static final String RECORD = "card-4711";

    @TempDir
    private Path root;

    private final Map<String, String> environment = new HashMap<>(NodeClasses.environment());
    private Path folder;
    private int port;

    @BeforeEach
    void aSecuredClusterWithARecord() throws Exception {
        port = SecureScriptTest.freePorts();
        folder = root.resolve(".local/state/tidemark/data/shop");
        Path inventory = Files.write(
                root.resolve("shop.conf"),
                List.of(
                        "101 controller 127.0.0.1 " + (port + 1) + " " + root.resolve("controller"),
                        "1 broker 127.0.0.1 " + port + " " + root.resolve("broker"),
                        "set broker console.port=-1"));
        environment.putAll(
                Map.of("HOME", root.toString(), "XDG_STATE_HOME", "", "TIDEMARK_INVENTORY", inventory.toString()));
        succeeds("$T cluster secure && echo " + RECORD + " | $T produce ledger && $T cluster down");
        Files.write(
                inventory,
                Files.readAllLines(inventory).stream()
                        .filter(line -> !line.startsWith("security "))
                        .toList());
    }

    @AfterEach
    void down() throws Exception {
        run("$T cluster down");
    }

    @Test
    void noLostFileOpensTheCluster() throws Exception {
        succeeds("cp -a '" + folder + "' ~/whole");
        List<Path> lost = new ArrayList<>(filesOf(folder));
        assertThat(lost).contains(folder.resolve("cluster.id"), folder.resolve("cluster.secured"));
        lost.add(folder);

        for (Path file : lost) {
            MoreFiles.deleteRecursively(file, RecursiveDeleteOption.ALLOW_INSECURE);
            Result up = run("$T cluster up");
            assertThat(up.status()).as("without %s: %s", file, up).isZero();
            assertThat(run("$T cluster secure check 127.0.0.1:" + port).out())
                    .as("without %s", file)
                    .contains("SASL_SSL");
            if (file.equals(folder)) {
                assertThat(readWithoutLogin()).doesNotContain(RECORD);
                assertThat(succeeds("$T consume ledger --until end")).contains(RECORD);
            }
            succeeds("$T cluster down && rm -r '" + folder + "' && cp -a ~/whole '" + folder + "'");
        }
    }

    /** Leaves out what the nodes write anew at each start. */
    private static List<Path> filesOf(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> !file.startsWith(folder.resolve("logs")) && !file.startsWith(folder.resolve("tmp")))
                    .sorted()
                    .toList();
        }
    }

    private String readWithoutLogin() throws Exception {
        Result read = run("TIDEMARK_INVENTORY= $T consume ledger -b 127.0.0.1:" + port + " --until end");
        assertThat(read.status()).isNotZero();
        return read.out();
    }

    private String succeeds(String commands) throws Exception {
        Result result = run(commands);
        assertThat(result.status()).as("%s: %s", commands, result).isZero();
        return result.out();
    }

    private Result run(String commands) throws Exception {
        return ScriptsTest.run(List.of("-c", "T='" + TIDEMARK + "'; " + commands), environment);
    }
}
