package io.tidemark.tool.cli.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.docs.ScratchTree;
import io.tidemark.server.ProcessCluster.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code tidemark retire --wait} as a user does, on the real processes of an inventory. */
@Tag("long")
class RetireTest {
    @TempDir
    private Path tree;

    private ScratchTree shell;
    private Path inventory;

    @AfterEach
    void stopCluster() throws Exception {
        shell.stopCluster();
    }

    @BeforeEach
    void startCluster() throws Exception {
        shell = new ScratchTree(tree);
        inventory = tree.resolve("config/local-3x3.conf");
        Files.writeString(inventory, Files.readString(inventory).replaceAll("(?m)^(10[23]|set all m).*\n", ""));
        tidemark(0, "cluster format");
        tidemark(0, "cluster up");
    }

    @Test
    void runningAndDeadBrokersLeaveTheClusterAndOnlyItsInventory() throws Exception {
        tidemark(0, "topic create orders -p 3 -r 1");
        tidemark(0, "produce orders --partition 0 <<<kept");
        String leader = tidemark(0, "topic describe orders | awk '$1 == \"0\" { printf $2 }'");

        String before = Files.readString(inventory);
        tidemark(1, "retire 9 --wait");
        assertThat(inventory).hasContent(before);

        assertThat(tidemark(0, "retire --timeout 40 " + leader + " --wait --json >result"))
                .containsSubsequence("gives away 1 replica", "stopped", "is now a comment")
                .doesNotContain("stop it now");
        assertThat(tree.resolve("result")).hasContent("{\"broker\":" + leader + ",\"state\":\"retired\"}");
        assertThat(inventory).hasContent(before.replace("\n" + leader + " ", "\n# retired: " + leader + " "));
        assertThat(tidemark(0, "consume orders --until end")).isEqualTo("kept\n");

        tidemark(0, "topic delete orders --yes --purge");
        String dead = leader.equals("1") ? "2" : "1";
        tidemark(0, "cluster kill " + dead);
        Path copy = Files.copy(inventory, tree.resolve("my copy.conf"));
        assertThat(tidemark(0, "retire " + dead + " --wait --inventory='my copy.conf' --data " + ScratchTree.DATA))
                .contains("broker " + dead + " is retired and unregistered");
        assertThat(copy).content().contains("# retired: " + dead);
        assertThat(inventory).content().doesNotContain("# retired: " + dead);
    }

    /** The command can end, or lose the answer, when the controllers have just unregistered the broker. */
    @Test
    void repeatedCommandFinishesARetirementThatLacksOnlyTheInventory() throws Exception {
        tidemark(0, "cluster kill 3");
        tidemark(0, "kafka cluster unregister --id 3");
        assertThat(tidemark(1, "retire 3")).contains("broker 3 is not registered");

        assertThat(tidemark(0, "retire 3 --wait")).contains("broker 3 is retired and unregistered");

        assertThat(inventory).content().contains("# retired: 3");
    }

    @Test
    void inventoryIsRecognizedUnderAnotherAddressOnlyByItsClusterId() throws Exception {
        String alias = " -X bootstrap.servers=$(scripts/tidemark cluster bootstrap | sed s/127.0.0.1/localhost/g)";
        tidemark(0, "cluster kill 2");
        tidemark(0, "cluster kill 3");

        tidemark(0, "retire 3 --wait" + alias);
        assertThat(inventory).content().contains("# retired: 3");

        Files.writeString(tree.resolve(ScratchTree.DATA + "/cluster.id"), "another\n");
        tidemark(0, "retire 2 --wait" + alias);
        assertThat(inventory).content().doesNotContain("# retired: 2");
    }

    private String tidemark(int status, String arguments) throws Exception {
        Run run = shell.run("scripts/tidemark " + arguments);
        assertThat(run.status()).as("%s: %s", arguments, run.output()).isEqualTo(status);
        return run.output();
    }
}
