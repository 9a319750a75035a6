package io.tidemark.broker.core.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that each test that docs/internals/transaction-tests.md names for a sentence exists. */
@Tag("core")
class TransactionsPageTest {
    private static final Pattern CITED = Pattern.compile("`(\\w+Test)#(\\w+)`");

    @Test
    void citedTestsExist() throws IOException {
        List<MatchResult> cited = CITED.matcher(Files.readString(Path.of("../docs/internals/transaction-tests.md")))
                .results()
                .toList();
        List<Path> sources;
        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            sources = files.toList();
        }

        assertThat(cited)
                .isNotEmpty()
                .allSatisfy(test -> assertThat(sources)
                        .filteredOn(source -> source.endsWith(test.group(1) + ".java"))
                        .singleElement()
                        .satisfies(
                                source -> assertThat(Files.readString(source).contains("void " + test.group(2) + "("))
                                        .as(test.group())
                                        .isTrue()));
    }
}
