package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The changes of the format in meta.properties (J10), in each way in which an editor may have saved that file. */
@Tag("core")
class DirectoryIdentityTest {
    private static final String FORMAT = "tidemark.format.version";
    private static final String FORMER = "tidemark.former.format.version";

    private static final List<String> FILES = List.of(
            "version=1\nnode.id=7\n" + FORMAT + "=%d\n",
            "version=1\r\n" + FORMAT + "=%d\r\nnode.id=7\r\n",
            "\uFEFF# saved by Notepad\r\nversion=1\r\nnode.id=7\r\n" + FORMAT + "=%d",
            "#" + FORMAT + "=4\n  " + FORMAT + " : %d\nversion = 1\nnode.id 7\n\n");

    @ParameterizedTest
    @CsvSource(textBlock = """
            # format, changes, format afterwards, former format
            1, journal,                   4, 1
            3, journal journal,           4, 3
            2, journal stop,              2,
            2, stop,                      2,
            1, tier,                      3,
            3, several,                   3,
            1, journal tier,              4, 3
            1, journal tier several stop, 3,
            1, journal several stop,      2,
            4, stop,                      3,
            """)
    void journalHidesTheFormatAndGivesItBack(int before, String changes, String format, String former)
            throws IOException {
        for (String file : FILES) {
            byte[] content = file.formatted(before).getBytes(StandardCharsets.UTF_8);
            Map<Object, Object> expected = new HashMap<>(read(content));
            expected.put(FORMAT, format);
            expected.compute(FORMER, (_, _) -> former);

            for (String change : changes.split(" ", -1)) {
                content = switch (change) {
                    case "journal" -> DirectoryIdentity.withJournal(content);
                    case "stop" -> DirectoryIdentity.withoutJournal(content);
                    case "tier" -> DirectoryIdentity.asTiered(content);
                    default -> DirectoryIdentity.atLeast(content, DirectoryIdentity.ONE_OF_SEVERAL);
                };
            }

            assertThat(read(content)).as(file).isEqualTo(expected);
            assertThat(DirectoryIdentity.hasJournal(content)).isEqualTo(former != null);
        }
    }

    private static Properties read(byte[] content) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(new String(content, StandardCharsets.UTF_8)));
        return properties;
    }
}
