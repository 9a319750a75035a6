package io.tidemark.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that each version in the changelog begins with what a user must not miss: fixes of data, and upgrade steps.
 */
@Tag("core")
@Tag("repository")
class ChangelogTest {
    private static final String DATA = "Fixes that concern data";
    private static final String STEPS = "Before you upgrade";
    private static final List<String> ORDER = List.of(DATA, STEPS, "Added", "Changed", "Other fixes");
    private static final Pattern HEADING = Pattern.compile("(?m)^### (.*)");

    private static final String CHANGELOG = Tree.read(Tree.SOURCES.root().resolve("CHANGELOG.md"));
    private static final List<String> SECTIONS = List.of(CHANGELOG.split("(?m)^## ", -1));

    /** Leaves out the first release, which stands last and has neither fixes nor steps. */
    static Stream<Named<String>> versions() {
        return SECTIONS.subList(1, SECTIONS.size() - 1).stream().map(text -> Named.of(number(text), text));
    }

    @ParameterizedTest
    @MethodSource("versions")
    void versionBeginsWithTheFixesThatConcernData(String version) {
        List<String> headings =
                HEADING.matcher(version).results().map(found -> found.group(1)).toList();

        assertThat(headings).startsWith(DATA, STEPS);
        assertThat(headings)
                .containsExactlyElementsOf(
                        ORDER.stream().filter(headings::contains).toList());
    }

    /** Equal headings get their anchors by position, so a new version shifts the anchors of all older ones. */
    @ParameterizedTest
    @MethodSource("versions")
    void introductionLinksToTheStepsOfTheVersion(String version) {
        int newer = SECTIONS.indexOf(version) - 1;
        String anchor = "#before-you-upgrade" + (newer == 0 ? "" : "-" + newer);

        assertThat(SECTIONS.get(0)).contains("[" + number(version) + "](" + anchor + ")");
    }

    private static String number(String version) {
        return version.split("\\s", 2)[0];
    }
}
