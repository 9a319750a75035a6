package io.tidemark.broker.core.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks admission, the waiting line and the lease. A row has events, and the effects of the last one with its
 * {@link ShareEvent.Proceed}. {@code loaded 1 10} is a stored state with state epoch 1 and start offset 10.
 */
@Tag("core")
class ShareLeaderTest {
    private static final ShareLimits LIMITS = new ShareLimits(5, 2_000, 30_000, true, true, 5_000);

    private final ShareLeader core = new ShareLeader();
    private long nowMs;
    private long logEnd = 10;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            join a                                        | Load
            join a, append, fetch a                       | -
            join a, leave a                               | Retire
            join a, loaded 1 5                            | Admitted a, Call a
            join a, loaded 1 -1                           | Admitted a, Write
            join a, join b, loaded 1 10                   | Admitted a, Load
            join a, join a, loaded 1 10                   | Load
            join a, loaded 1 10, leave a                  | Retire
            join a, loaded 1 10, join b, loaded 1 10      | Admitted b
            join a, loaded 1 10, join b, loaded 2 10      | Retire
            join a, loaded 1 10, join b, loaded 0 10      | Retire
            join a, loaded 1 10, join b, loaded 1 9       | Retire
            join a, loaded 1 10, join b, load FENCED      | Retire
            join a, loaded 1 10, join b, load NO_STATE    | Retire
            join a, loaded 1 10, join b, load UNAVAILABLE | -
            join a, load FENCED, deadline                 | Load
            join a, load NO_STATE                         | Call a
            join a, load NO_STATE, fetch a                | NoState
            join a, load NO_STATE, fetch a, deadline      | Load
            join a, leave a, loaded 1 10                  | -
            letters                                       | Load
            letters, loaded 1 -1                          | Retire
            letters, load NO_STATE                        | Retire
            """)
    void q3_9_onlyAFreshLoadOfTheSameStateAdmits(String events, String effects) {
        assertThat(run(events)).isEqualTo(effects);
    }

    /** Members a and b wait in this order at the end of the log. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            append                                                      | Call a
            append, append                                              | -
            append, fetch b                                             | -
            append, fetch a                                             | Read
            append, pass a                                              | Call b
            append, leave a                                             | Call b
            append, join a                                              | Call b, Load
            pass a, fetch a, append                                     | Call b
            append, fetch a, fetch a                                    | -
            append, fetch a, acquire a                                  | Acquired
            append, fetch a, acquire a, read DONE                       | Call b
            append, fetch a, read FAILED                                | Call b
            append, fetch a, read DECLINED                              | Call b
            append, fetch a, read DECLINED, pass b                      | -
            append, fetch a, read DECLINED, pass b, append              | Call a
            append, fetch a, leave a, acquire a                         | -
            append, fetch a, join a, loaded 1 10, acquire a             | -
            pass b, append, fetch a, join a, loaded 1 10, read DECLINED | Call a
            pass b, append, fetch a, join a, loaded 1 10, read FAILED   | Call a
            """)
    void q5_8_membersAreServedOneAtATimeAndInOrder(String events, String effects) {
        run("join a, join b, loaded 1 10, loaded 1 10");
        assertThat(run(events)).isEqualTo(effects);
    }

    /** The log is about to be read for member a, at time 0. {@code ask 5} is about records that were appended at 5. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ask                                                   | Write
            at 399, ask 0                                         | Granted
            at 400, ask 0                                         | Write
            ask, written                                          | Granted
            ask, at 4999, written                                 | Granted
            ask, at 300, written, at 399, ask                     | Granted
            ask, at 300, written, at 400, ask                     | Write
            acquire a, accept a 10, at 399, ask                   | -
            acquire a, accept a 10, at 399, ask, written          | Granted, Answered NONE
            acquire a, accept a 10, at 400, ask, written          | Answered NONE, Write
            ask, fenced                                           | Retire, Refused
            ask, unwritten                                        | Refused
            ask, deadline                                         | Refused
            ask, deadline, read DECLINED, fetch a, ask            | Refused
            ask, deadline, read DECLINED, written                 | Call a
            ask, deadline, read DECLINED, written, fetch a, ask   | Write
            ask, unwritten, read DECLINED                         | -
            ask, unwritten, read DECLINED, deadline               | Write
            ask, unwritten, read DECLINED, deadline, written      | Call a
            """)
    void q3_12_leaderHandsOutRecordsOnlyUnderItsLease(String events, String effects) {
        run("join a, loaded 1 10, append, fetch a");
        assertThat(run(events)).isEqualTo(effects);
    }

    /** The state is loaded at time 0. After an append before that, an earlier leader may have the record 10. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            join a, append, loaded 1 10 | written                | -
            join a, append, loaded 1 10 | written, at 499        | -
            join a, append, loaded 1 10 | written, deadline      | Answered NONE
            join a, append, loaded 1 10 | at 500, written        | Answered NONE
            join a, append, loaded 1 10 | deadline               | Answered COORDINATOR_NOT_AVAILABLE
            join a, append, loaded 1 10 | written, fenced        | Retire, Answered NOT_LEADER_OR_FOLLOWER
            join a, loaded 1 10, append | written                | Answered NONE
            """)
    void q3_12_successorOutwaitsTheLeasesOfEarlierLeaders(String beginning, String events, String effects) {
        run(beginning + ", fetch a, acquire a, read DONE, accept a 10");
        assertThat(run(events)).isEqualTo(effects);
    }

    private String run(String events) {
        List<ShareEffect> effects = new ArrayList<>();
        for (String text : events.split(", ", -1)) {
            ShareEvent event = event(text.split(" ", -1));
            effects.clear();
            effects.addAll(core.step(new MonoTime(nowMs), LIMITS, event));
            effects.addAll(core.step(new MonoTime(nowMs), LIMITS, new ShareEvent.Proceed(logEnd)));
        }
        return effects.isEmpty()
                ? "-"
                : effects.stream().map(ShareLeaderTest::describe).collect(Collectors.joining(", "));
    }

    private ShareEvent event(String[] words) {
        Span available = new Span(10, logEnd - 1);
        return switch (words[0]) {
            case "join" -> new ShareEvent.Joined(words[1]);
            case "leave" -> new ShareEvent.Left(words[1]);
            case "fetch" -> new ShareEvent.Fetch(words[1], logEnd);
            case "pass" -> new ShareEvent.Pass(words[1]);
            case "letters" -> new ShareEvent.LettersSought();
            case "loaded" ->
                new ShareEvent.Loaded(
                        Integer.parseInt(words[1]),
                        new ShareMemory(Long.parseLong(words[2]), List.of()),
                        logEnd,
                        logEnd);
            case "load" -> ShareEvent.LoadFailed.valueOf(words[1]);
            case "read" -> ShareEvent.ReadEnded.valueOf(words[1]);
            case "acquire" -> new ShareEvent.Acquire(words[1], new Demand(1, 1, true), available, List.of(available));
            case "accept" -> {
                long offset = Long.parseLong(words[2]);
                yield new ShareEvent.Acknowledge(
                        1, words[1], List.of(new Acknowledgement(offset, offset, Acknowledgement.Verdict.ACCEPT)));
            }
            case "ask" -> new ShareEvent.LeaseAsked(words.length == 1 ? Long.MIN_VALUE : Long.parseLong(words[1]));
            case "written" -> new ShareEvent.Written(true);
            case "unwritten" -> new ShareEvent.Written(false);
            case "fenced" -> new ShareEvent.Ended();
            case "at" -> {
                nowMs = Long.parseLong(words[1]);
                yield new ShareEvent.Tick();
            }
            case "append" -> {
                logEnd += 10;
                yield new ShareEvent.Tick();
            }
            case "deadline" -> {
                nowMs = core.nextDeadlineMs();
                yield new ShareEvent.Tick();
            }
            default -> throw new IllegalArgumentException(words[0]);
        };
    }

    private static String describe(ShareEffect effect) {
        if (effect instanceof ShareEffect.Call call) {
            return "Call " + call.member();
        }
        if (effect instanceof ShareEffect.LeaseAnswered lease) {
            return lease.granted() ? "Granted" : "Refused";
        }
        if (effect instanceof ShareEffect.Answered answer) {
            return "Answered " + answer.error();
        }
        return effect instanceof ShareEffect.Admitted admitted
                ? "Admitted " + admitted.member()
                : effect.getClass().getSimpleName();
    }
}
