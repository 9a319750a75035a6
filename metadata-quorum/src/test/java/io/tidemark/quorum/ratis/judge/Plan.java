package io.tidemark.quorum.ratis.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A schedule of faults. Every step has a meaning in every state, or does nothing, so any steps can be left out. As a
 * file, a plan has its kind in the first line, a step in each further one, and comments after {@code #}. The
 * line {@code for N in 1..9: STEP; STEP} repeats its steps with each number, as for a crash at every file operation.
 *
 * @param kind {@code played} for {@link PlayedPeers}, or {@code real} for {@link RealQuorum}
 */
record Plan(String kind, List<String> steps) {
    private static final Pattern LOOP = Pattern.compile("for N in (\\d+)\\.\\.(\\d+): *(.*)");

    /** One line of a plan: a verb and its arguments. */
    record Step(List<String> words) {
        Step(String line) {
            this(List.of(line.split(" +")));
        }

        String word(int at) {
            return words.get(at);
        }

        int number(int at) {
            return Integer.parseInt(words.get(at));
        }
    }

    static Plan draw(String kind, long seed) {
        // Neighbouring seeds would begin with nearly the same numbers.
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        return new Plan(kind, kind.equals("played") ? Plots.played(random) : Plots.real(random));
    }

    static Plan parse(List<String> lines) {
        List<String> content = lines.stream()
                .map(line -> line.replaceFirst("#.*", "").strip())
                .filter(line -> !line.isEmpty())
                .toList();
        if (content.isEmpty() || !content.get(0).matches("played|real")) {
            throw new IllegalArgumentException("a schedule begins with the line 'played' or 'real'");
        }
        return new Plan(
                content.get(0), content.stream().skip(1).flatMap(Plan::unroll).toList());
    }

    private static Stream<String> unroll(String line) {
        Matcher loop = LOOP.matcher(line);
        return !loop.matches()
                ? Stream.of(line)
                : IntStream.rangeClosed(Integer.parseInt(loop.group(1)), Integer.parseInt(loop.group(2)))
                        .boxed()
                        .flatMap(number -> Stream.of(
                                loop.group(3).replace("N", number.toString()).split(" *; *")));
    }

    String text() {
        return kind + "\n" + String.join("\n", steps) + "\n";
    }

    /** Leaves out ever smaller runs of steps for as long as the plan still fails. */
    Plan shrink(Predicate<Plan> fails) {
        List<String> kept = steps;
        for (int size = (kept.size() + 1) / 2; size >= 1; size /= 2) {
            for (int end = kept.size(); end > 0; end -= size) {
                List<String> fewer = new ArrayList<>(kept);
                fewer.subList(Math.max(0, end - size), end).clear();
                if (fails.test(new Plan(kind, fewer))) {
                    kept = fewer;
                }
            }
        }
        return new Plan(kind, kept);
    }
}
