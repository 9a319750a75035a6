package io.tidemark.tool.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.reflect.Reflection;
import io.tidemark.common.store.Store;
import io.tidemark.common.store.Store.Versioning;
import io.tidemark.tool.backup.create.ScriptedCluster;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.cli.common.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** {@code backup prune} claims no free room in a bucket that keeps deleted files as versions. */
@Tag("core")
class BackupPruneTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "NONE|, freed [1-9].*, kept 1|",
                "EXPIRING|, kept 1; the bucket holds [1-9].* as versions until its rules delete them|",
                "RULES_UNKNOWN|, kept 1; the bucket holds .*|check that it has the lifecycle rules",
                "ENDLESS|, kept 1; the bucket holds .*|grows without end; give it the lifecycle rules"
            })
    void textSaysWhatBecomesOfTheDeletedBytes(Versioning versioning, String result, String warning) throws IOException {
        assertThat(prune(versioning, "--keep=0s").strip()).matches("deleted 1 backup" + result);
        if (warning == null) {
            assertThat(err.toString(UTF_8)).isEmpty();
        } else {
            assertThat(err.toString(UTF_8)).startsWith("warning: ").contains(warning);
        }
    }

    @ParameterizedTest
    @CsvSource({"NONE, false", "EXPIRING, true", "RULES_UNKNOWN, true", "ENDLESS, true"})
    void jsonSaysWhetherTheBucketKeepsThem(Versioning versioning, boolean kept) throws IOException {
        JsonNode result = new ObjectMapper().readTree(prune(versioning, "--keep=0s --json"));
        assertThat(result.get("keptAsVersions").booleanValue()).isEqualTo(kept);
        assertThat(result.get("freedBytes").longValue()).isPositive();
    }

    /** Prunes two backups that share no pack, and returns the standard output. */
    private String prune(Versioning versioning, String options) throws IOException {
        ScriptedCluster cluster = new ScriptedCluster();
        ScriptedCluster.Log log = cluster.topic("orders").append(5);
        cluster.backUp();
        log.append(20).deleteBelow(20);
        cluster.backUp();
        Store bucket = Reflection.newProxy(Store.class, (proxy, method, arguments) -> {
            try {
                return method.getName().equals("versioning") ? versioning : method.invoke(cluster.store, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
        BackupPrune command = CommandLine.populateCommand(new BackupPrune(), ("bucket " + options).split(" "));
        command.terminal = new Terminal(
                InputStream.nullInputStream(),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                Map.of(),
                false,
                false);
        command.run(new Backups(bucket), cluster);
        return out.toString(UTF_8);
    }
}
