package io.tidemark.tool.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableListMultimap;
import io.tidemark.node.InventoryFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the edit of an inventory, in the forms in which editors save one. */
@Tag("cluster")
class InventoryTest {
    /** The mark belongs at the "@". */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "101 controller h 1 c\n# 1 broker old 2 b\n@1 broker h 2 b\n11 broker h 3 b\n",
                "\uFEFF@1 broker h 2 b\r\n2 broker h 3 b\r\n",
                "2 broker h 3 b\r \t@1\tbroker h 2 b",
                "# größer… 1 disk\n\n@1 broker h 2 $1\n\n"
            })
    void onlyTheBrokersLineChanges(String text, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("real.conf"), text.replace("@", ""));
        Path link = Files.createSymbolicLink(folder.resolve("link.conf"), file);

        new Inventory(
                        new InventoryFacts(link, List.of(), Optional.empty(), List.of(), ImmutableListMultimap.of()),
                        null)
                .markRetired(new Inventory.Broker(1, false));

        assertThat(Files.readString(file)).isEqualTo(text.replace("@", "# retired: "));
    }
}
