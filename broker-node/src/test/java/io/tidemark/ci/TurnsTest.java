package io.tidemark.ci;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.ci.plan.Turns;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the order in which CI takes the parts of the ring long. */
@Tag("core")
class TurnsTest {
    private static final SortedMap<Integer, Set<String>> PARTS = new TreeMap<>(Map.of(
            1, Set.of("disks"),
            2, Set.of("mirror"),
            3, Set.of("mirror", "tier"),
            4, Set.of("tier"),
            5, Set.of("mirror")));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # the subjects of changed files | hour | the order
            none                            | 0    | [1, 2, 3, 4, 5]
            none                            | 3    | [1, 2, 3, 4, 5]
            none                            | 4    | [3, 4, 5, 1, 2]
            none                            | 8    | [5, 1, 2, 3, 4]
            mirror                          | 0    | [2, 3, 5, 1, 4]
            mirror                          | 4    | [3, 5, 2, 4, 1]
            mirror tier tier                | 0    | [3, 2, 4, 5, 1]
            mirror mirror tier disks        | 0    | [2, 1, 3, 5, 4]
            """)
    void changedSubjectsTakeTurnsBeforeTheOthers(String changed, long hour, String order) {
        assertThat(Turns.order(PARTS, List.of(changed.split(" ", -1)), hour * 3600)
                        .keySet())
                .hasToString(order);
    }
}
