package io.tidemark.quorum.ratis.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Draws the steps of plans. A plan is a row of short plots, each of which is a few steps that often belong together. In
 * a plot, {@code {a|b}} is a choice, {@code {1..9}} a number, and a semicolon ends a step.
 */
final class Plots {
    private static final Pattern CHOICE = Pattern.compile("\\{([^{}]*)}");
    private static final String CRASH = "{kill|power|power}";
    private static final String WHO = "{leader|leader|{0..3}|{0..3}|newest}";

    private static final List<String> PLAYED = List.of(
            "write {1..6}; append 0 {1..9}",
            "write {1..6}; append 0 9; commit {0..3}; append 0 9",
            "write {4..12}; commit {0..2}",
            "commit {0..4}; heartbeat {0|0|{0..9}|99}",
            "append {0..4} {1..9}",
            "write {1..4}; hold; append {0..2} {1..3}",
            "change {102..106}; {write 1|change 102|append 0 9}",
            "elect {0|0|1|2} {0..6}; {write {1..4}|change {102..106}|heartbeat 99}",
            "write {1..5}; append 0 9; elect 0 {1..6}; {write {1..9}|change {104..106}}; commit {0..2}",
            "{|hold}; snapshot {0|0|{0..4}} {1|1|2|3}",
            "purge",
            "again {0|1|{0..9}}",
            "{|overlap}; again {0..3}; again {0..3}",
            "vote {102..106} {0|1|1} {0|0|{0..4}}",
            "write 2; overlap; append 0 9; vote {102..103} 1 {0..2}",
            "stand",
            CRASH + " {0|{1..5}|{1..25}}",
            CRASH + " {1..12}; {append 0 9|snapshot 0 1|purge|write 5; append 0 9}",
            "write 5; {change {104..106}|}; commit 0; {" + CRASH
                    + " {1..40}|disk full}; snapshot 0 1; disk healthy; append 0 9",
            "write 6; append 0 99; elect 0 {1..5}; write 2; " + CRASH + " {1..10}; append 0 9; append 0 9",
            "write 5; append 0 99; elect 0 {1..5}; write 5; disk lagging; append 0 1; append 0 9; power {1..8}; disk healthy",
            "write 9; disk lagging; append 0 2; append 0 2; commit 0; snapshot 0 1; disk healthy",
            "disk {stalled|lagging}",
            "disk {full|failing}",
            "disk healthy",
            "disk healthy");

    private static final List<String> REAL = List.of(
            "write {1..20}; run {0..300}",
            "net " + WHO + " {in|out|both|both} {cut|cut|lossy|slow|repeats|reorders}; write {0..5}; run {100..900}",
            "net all both {lossy|slow|repeats|reorders}; run {200..900}",
            "net leader both cut; write {1..9}; idle 50; {kill same 0|}; run 600",
            "disk {" + WHO + "|all} {stalled|lagging|full|failing}; {write 5|kill leader 0}; {run|idle} {100..1200}",
            CRASH + " {" + WHO + "|all} {0|{1..6}|{1..30}}; write 5; run {50..600}",
            CRASH + " " + WHO + " 0; commits",
            "start {all|all|{0..3}}; {|power {0..3} {1..40}}; run {0..500}",
            "write 12; run 100; purge {all|all|leader|{0..3}}",
            "transfer {0..3}",
            "move " + WHO + "; {run 500|settle}",
            "{|in-change " + CRASH + " {leader|newest|all}}; add; {|start all; commits}",
            "{|in-change " + CRASH + " {leader|all}}; remove " + WHO,
            "kill {0..3} 0; add; {|remove {0..3}}; kill leader 0; start {0..3}; start {0..3}; commits",
            "write 15; run 100; purge all; lose " + WHO
                    + " {members|members|vote|snapshot|digest|log|closed-log}; run 300",
            "disk all {full|failing}; kill leader 0; idle {300..1200}; commits",
            "add; settle; write 30; run 200; purge all; lose {0..3} {members|vote}; run 500",
            "lose " + WHO + " log; in-change " + CRASH
                    + " {leader|all}; run 1500; {net {0..3} both cut|}; start all; run 500",
            "heal",
            "commits",
            "settle");

    private Plots() {}

    static List<String> played(Random random) {
        List<String> steps = new ArrayList<>(steps("{||append 0 9; elect 0 9; commit 0; heartbeat 99}", random));
        steps.addAll(draw(PLAYED, 15 + random.nextInt(35), random));
        return steps;
    }

    /** The second number of the first step is the least election timeout; 300 ms is the shipped one. */
    static List<String> real(Random random) {
        List<String> steps = new ArrayList<>(steps("found {1|3|3|3|3|4|5} {100|100|300}", random));
        steps.addAll(draw(REAL, 4 + random.nextInt(7), random));
        return steps;
    }

    /** Each plan leaves out some plots, so that the others meet more often. */
    private static List<String> draw(List<String> plots, int count, Random random) {
        List<String> some = new ArrayList<>(plots.subList(0, 1));
        plots.stream().filter(plot -> random.nextInt(3) > 0).forEach(some::add);
        List<String> steps = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            steps.addAll(steps(some.get(random.nextInt(some.size())), random));
        }
        return steps;
    }

    private static List<String> steps(String plot, Random random) {
        String text = plot;
        while (text.contains("{")) {
            text = CHOICE.matcher(text).replaceAll(choice -> choose(choice, random));
        }
        return Pattern.compile(";")
                .splitAsStream(text)
                .map(String::strip)
                .filter(step -> !step.isEmpty())
                .toList();
    }

    private static String choose(MatchResult choice, Random random) {
        String[] range = choice.group(1).split("\\.\\.", -1);
        if (range.length == 2) {
            return Integer.toString(random.nextInt(Integer.parseInt(range[0]), Integer.parseInt(range[1]) + 1));
        }
        String[] ways = choice.group(1).split("\\|", -1);
        return ways[random.nextInt(ways.length)];
    }
}
