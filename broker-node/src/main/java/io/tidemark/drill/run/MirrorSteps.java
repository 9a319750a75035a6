package io.tidemark.drill.run;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.ReadRecord;
import io.tidemark.drill.judge.Findings;
import io.tidemark.drill.judge.MirrorMeasures;
import io.tidemark.drill.judge.Promises;
import io.tidemark.drill.plan.Step;
import io.tidemark.drill.run.Sites.Site;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Carries out the steps of a drill with a source. It runs {@code tidemark mirror} as an operator would, and after each
 * switch gives the clients' addresses to the cluster that is writable now.
 */
final class MirrorSteps {
    private static final String CATCH_UP_S = "150";

    private final Sites sites;
    private final Consumer<String> tell;
    private final List<Long> switchesMs = new ArrayList<>();

    /** The times in which the drill's cluster had to keep up with its source, by wall clock. */
    private final RangeSet<Long> copying = TreeRangeSet.create();

    /** The cluster that has the clients. */
    private Site active;

    private Site standby;

    MirrorSteps(Sites sites, Consumer<String> tell) {
        this.sites = sites;
        this.tell = tell;
        this.active = sites.source();
        this.standby = sites.copy();
    }

    /** Carries out a step, and returns the work that undoes it. */
    Runnable run(Step step, Load load) {
        tell.accept(step.words());
        switch (step.action()) {
            case START_MIRROR -> {
                Tool.output(mirror("start", "--from", active.reader().toString()));
                awaitCopy();
                expectCopying(true);
            }
            case VERIFY_MIRROR ->
                tell.accept(
                        Tool.output(mirror("verify", "--from", active.reader().toString()))
                                .strip());
            case CUT_LINK -> {
                expectCopying(false);
                sites.link().silence();
                return () -> {
                    sites.link().restore();
                    expectCopying(true);
                    tell.accept("the link is whole again");
                };
            }
            case SWITCH -> plannedSwitch(step, load);
            case KILL_SOURCE -> {
                expectCopying(false);
                sites.source().cluster().signal(sites.source().cluster().nodes(), "KILL");
            }
            case FORCE_SWITCH -> {
                expectCopying(false);
                timedSwitch(mirror("switch", "--force", "--yes"));
                changeSides();
            }
            case REJOIN -> {
                standby.cluster().up();
                sites.link().restore();
                tell.accept(
                        Tool.output(mirror("rejoin", "--from", active.reader().toString(), "--yes"))
                                .strip());
                awaitCopy();
            }
            default -> throw new IllegalStateException(step.words() + " does not apply to a mirror");
        }
        return () -> {};
    }

    /** Returns the words of a command for the standby's mirror of the active cluster. */
    private List<String> mirror(String command, String... options) {
        return DrillCluster.with(standby.cluster().command("mirror", command, active.name()), options);
    }

    private void awaitCopy() {
        Tool.output(mirror("status", "--wait", CATCH_UP_S));
        tell.accept(standby.name() + " has caught up");
    }

    private synchronized void expectCopying(boolean expected) {
        Range<Long> fromNow = Range.atLeast(System.currentTimeMillis());
        if (expected) {
            copying.add(fromNow);
        } else {
            copying.remove(fromNow);
        }
    }

    private void plannedSwitch(Step step, Load load) {
        awaitCopy();
        expectCopying(false);
        List<String> command = mirror("switch", "--admin", active.admin().toString());
        if (active.cluster() != null) {
            command.addAll(
                    List.of("--back", standby.name(), "--from", standby.reader().toString()));
        }
        boolean paused = "paused".equals(step.arguments().get("producers"));
        if (paused) {
            load.pause();
        }
        if (step.arguments().containsKey("kill-at")) {
            killAt("step " + step.argument("kill-at") + ":", command);
            Tool.output(command);
        } else {
            timedSwitch(command);
        }
        changeSides();
        if (paused) {
            load.resume();
        }
    }

    private void timedSwitch(List<String> command) {
        long refusedMs = Tool.json(Tool.output(DrillCluster.with(command, "--json")))
                .required("refusedMs")
                .asLong();
        switchesMs.add(refusedMs);
        tell.accept("the switch has refused writes for " + refusedMs + " ms");
    }

    /** Runs the command until it prints a line with this beginning. */
    private void killAt(String beginning, List<String> command) {
        try {
            Process tool = new ProcessBuilder(command).redirectErrorStream(true).start();
            try (BufferedReader output = tool.inputReader(StandardCharsets.UTF_8)) {
                String last = "";
                while (!last.startsWith(beginning)) {
                    String line = output.readLine();
                    if (line == null) {
                        throw new DrillException("the switch has ended before " + beginning + " " + last);
                    }
                    last = line;
                }
                tool.descendants().forEach(ProcessHandle::destroyForcibly);
                tool.destroyForcibly().onExit().join();
                tell.accept("the tool was killed at " + last);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void changeSides() {
        Site former = active;
        active = standby;
        standby = former;
        sites.clients().leadTo(active.ports());
        tell.accept("the clients' addresses lead to " + active.name());
    }

    /** @param marks gives the sampled high watermarks of a partition in the drill's cluster */
    synchronized Findings judge(List<Promises> partitions, Function<TopicPartition, SortedMap<Long, Long>> marks) {
        expectCopying(false);
        MirrorMeasures measures = new MirrorMeasures(copying, switchesMs);
        partitions.forEach(one -> measures.add(one, marks.apply(one.partition()), setAside(one.partition())));
        return measures.findings();
    }

    /** Returns the records that any broker of the source has set aside. */
    private Set<ReadRecord> setAside(TopicPartition partition) {
        DrillCluster source = sites.source().cluster();
        return source == null
                ? Set.of()
                : source.brokers().stream()
                        .flatMap(broker -> source.directories(broker).stream())
                        .flatMap(directory -> ReplicaFiles.setAside(directory, partition).stream())
                        .collect(Collectors.toSet());
    }
}
