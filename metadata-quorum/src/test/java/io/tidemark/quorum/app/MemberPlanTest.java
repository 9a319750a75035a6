package io.tidemark.quorum.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.metadata.QuorumQuery.Member;
import io.tidemark.model.metadata.QuorumQuery.MembersAnswer;
import io.tidemark.model.metadata.QuorumQuery.Recovery;
import io.tidemark.quorum.app.MemberPlan.Node;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Controller 101 is active, and members with a minus are down. The joining node is given as the state of its process
 * and of its directory.
 */
@Tag("core")
class MemberPlanTest {
    private static final Map<String, Set<String>> MARKS = Map.of(
            "blank", Set.of(),
            "gone", Set.of(),
            "joining", Set.of("meta.properties", "quorum.joining"),
            "used", Set.of("meta.properties", "quorum.started"),
            "removed", Set.of("meta.properties", "quorum.started", "quorum.removed"));

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            value = {
                // case                      | members     | change         | node           | steps
                "a new controller          | 101 102 103 | add 104        | stopped blank  | format 104, start 104, await 104",
                "interrupted when formatted| 101 102 103 | add 104        | stopped joining| start 104, await 104",
                "interrupted when started  | 101 102 103 | add 104        | running joining| start 104, await 104",
                "a member is away          | 101 102 103-| add 104        | stopped blank  | format 104, start 104, await 104",
                "it lost its directory     | 101 102 103-| add 103        | stopped blank  | format 103, start 103, await 103",
                "it has a new disk         | 101 102 103-| replace 103 103| stopped blank  | format 103, start 103, await 103",
                "the same, interrupted     | 101 102 103-| replace 103 103| running joining| start 103, await 103",
                "its directory was deleted | 101 102 103 | replace 103 103| running gone   | stop 103, format 103, start 103, await 103",
                "the same, added           | 101 102 103 | add 103        | paused gone    | stop 103, format 103, start 103, await 103",
                "another one               | 101 102 103 | replace 103 104| stopped blank  | format 104, start 104, await 104, remove 103",
                "the old one is active     | 101 102 103 | replace 101 104| stopped blank  | format 104, start 104, await 104, remove 101",
                "the old one is away       | 101 102 103-| replace 103 104| stopped blank  | format 104, start 104, await 104, remove 103",
                "interrupted when started  | 101 102 103 | replace 103 104| running joining| start 104, await 104, remove 103"
            })
    void onlyRemainingStepsArePlanned(String name, String members, String change, String node, String steps)
            throws IOException {
        assertThat(plan(members, change, node)).isEqualTo(List.of(steps.split(", ")));
    }

    @Test
    void aMemberIsNotAddedTwice() throws IOException {
        String members = "101 102 103 104";
        String already = "say controller 104 is a member already";
        assertThat(plan(members, "add 104", "running used")).containsExactly(already);
        assertThat(plan(members, "replace 103 104", "running used"))
                .containsExactly(already, "start 104", "remove 103");
        assertThat(plan("101 102 103 104-", "replace 103 104", "stopped used"))
                .containsExactly(already, "start 104", "remove 103");
    }

    @Test
    void finishedReplacementCanBeRepeated() throws IOException {
        // The last step also stops the old controller, which an interruption may have left running.
        assertThat(plan("101 102 104", "replace 103 104", "running used"))
                .containsExactly("say controller 104 is a member already", "start 104", "remove 103");
        assertThat(plan("101 102 103", "replace 103 103", "running used"))
                .singleElement()
                .asString()
                .startsWith("say controller 103 is a member already, and keeps its log");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            value = {
                // case                    | members      | change         | node           | reason
                "it runs and is no member| 101 102 103  | add 104        | running blank  | node 104 is running, process 77: stop it first",
                "it is paused            | 101 102 103- | add 103        | paused used    | node 103 is paused, process 77: stop it first",
                "it was removed          | 101 102 103  | add 104        | stopped removed| from before it was removed: move that",
                "a stopped member        | 101 102 103- | add 103        | stopped used   | has been a member. To start it: tidemark cluster start 103",
                "a second log is missing | 101 102- 103-| add 103        | stopped blank  | Bring [102] back first",
                "the same, a new disk    | 101 102- 103-| replace 103 103| stopped blank  | Bring [102] back first",
                "nor may it be stopped   | 101 102- 103 | replace 103 103| running gone   | Bring [102] back first",
                "no majority without it  | 102 103      | replace 103 103| running gone   | First add another one: tidemark cluster quorum add N",
                "its disk is not new     | 101 102 103- | replace 103 103| stopped used   | /d is not empty: stop 103 and move",
                "no such member          | 101 102 103  | replace 999 104| stopped blank  | nothing to replace; members are: 101 102 103",
                "the new one was removed | 101 102 103  | replace 103 104| stopped removed| from before it was removed: move that"
            })
    void aRefusedChangeHasNoSteps(String name, String members, String change, String node, String reason) {
        assertThatThrownBy(() -> plan(members, change, node))
                // Only a missing member can come back, so only that refusal is retried.
                .isInstanceOf(reason.endsWith("back first") ? IOException.class : IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }

    private static List<String> plan(String members, String change, String node) throws IOException {
        String[] words = change.split(" ");
        String[] facts = node.split(" ");
        Node joining = new Node(Integer.parseInt(words[words.length - 1]), facts[0], "77", MARKS.get(facts[1]), "/d");
        return words[0].equals("add")
                ? MemberPlan.add(joining, members(members))
                : MemberPlan.replace(Integer.parseInt(words[1]), joining, members(members));
    }

    private static MembersAnswer members(String text) {
        List<Member> voters = Arrays.stream(text.split(" "))
                .map(word -> {
                    long seenMs = word.endsWith("-") ? 50_000 : 100_000;
                    return new Member(Integer.parseInt(word.replace("-", "")), "h:1", 10, seenMs, seenMs);
                })
                .toList();
        return new MembersAnswer(101, 1, 10, 10, voters, false, List.of(), Recovery.NONE, 2);
    }
}
