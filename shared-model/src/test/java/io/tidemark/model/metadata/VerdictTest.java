package io.tidemark.model.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** R7.121. A letter is the digest of one controller, and a dash a controller without an answer. */
@Tag("core")
class VerdictTest {
    /** Controller 0 has written the entry. The last column lists the controllers that may replace a node's metadata. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case                                       | own | stamp | answers | verdict   | majority
            a wrong follower                             | x   | a     | aax     | OUTVOTED  | 01
            a right follower of a wrong leader           | a   | x     | xaa     | CONFIRMED | 12
            a wrong leader                               | x   | x     | xaa     | OUTVOTED  | 12
            a right leader with a wrong follower         | a   | a     | aax     | CONFIRMED | 01
            a wrong follower whose leader has failed     | x   | a     | -ax     | OUTVOTED  | ''
            a right follower whose leader has failed     | a   | a     | -ax     | CONFIRMED | ''
            the third controller is down                 | x   | a     | ax-     | DISPUTED  | ''
            the leader of those two                      | a   | a     | ax-     | DISPUTED  | ''
            all three differ                             | b   | a     | abc     | DISPUTED  | ''
            an old stamp of a repaired leader            | a   | x     | aa-     | CONFIRMED | 01
            an old stamp that nobody remembers           | a   | x     | -a-     | OPEN      | ''
            one controller replays its old stamp         | a   | x     | a       | CONFIRMED | 0
            two controllers differ                       | x   | a     | ax      | DISPUTED  | ''
            one of two controllers is down               | x   | a     | -x      | OPEN      | ''
            two of four are no majority                  | x   | a     | aaxx    | DISPUTED  | ''
            two wrong ones of five                       | x   | a     | aaaxx   | OUTVOTED  | 012
            three others that differ are no majority     | x   | a     | aabx-   | DISPUTED  | ''
            a wrong broker                               | x   | a     | aa-     | OUTVOTED  | 01
            a right broker under a wrong leader          | a   | x     | xaa     | CONFIRMED | 12
            a broker between two controllers             | a   | x     | xa-     | DISPUTED  | ''
            a broker differs from the only controller    | x   | a     | a       | OUTVOTED  | 0
            """)
    void onlyAMajorityThatAgreesOutvotesANode(
            String name, char own, char stamp, String answers, Verdict verdict, String majority) {
        Set<Integer> members = IntStream.range(0, answers.length()).boxed().collect(Collectors.toSet());
        Map<Integer, Long> digests = new HashMap<>();
        members.stream()
                .filter(id -> answers.charAt(id) != '-')
                .forEach(id -> digests.put(id, (long) answers.charAt(id)));

        assertThat(Verdict.of(compared(own, stamp), members, digests)).isEqualTo(verdict);
        assertThat(Verdict.majority(members, digests))
                .containsExactlyInAnyOrderElementsOf(
                        majority.chars().mapToObj(id -> id - '0').toList());
    }

    @Test
    void formerMembersHaveNoVote() {
        assertThat(Verdict.of(compared('x', 'a'), Set.of(1, 2, 3), Map.of(1, (long) 'x', 8, (long) 'a', 9, (long) 'a')))
                .isEqualTo(Verdict.OPEN);
    }

    private static StampTrail.Comparison compared(char own, char stamp) {
        return new StampTrail.Comparison(0, new Stamp(5, stamp), new Stamp(5, own));
    }
}
