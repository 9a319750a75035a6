package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.judge.Fault;
import io.tidemark.drill.plan.Action;
import io.tidemark.drill.plan.Step;
import io.tidemark.tool.watch.judge.Finding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;

/** Starts the user's programs, carries out the steps for them, and notes when each was stopped on purpose. Thread-safe. */
final class Programs implements AutoCloseable {
    private static final Path NO_INPUT = Path.of("/dev/null");

    /** A step that is in effect for one program. */
    private record Hindered(Action action, long sinceMs) {}

    private final Map<String, String> commands;
    private final Map<String, String> variables;
    private final Path outputs;
    private final Consumer<String> tell;

    /** The latest run of each program, unless the drill has ended it. */
    private final Map<String, Program> running = new LinkedHashMap<>();

    private final Map<String, Hindered> hindered = new HashMap<>();
    private final List<Program> others = new ArrayList<>();
    private final List<Fault> faults = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();

    /** @param outputs the folder for a file of each program */
    Programs(Map<String, String> commands, Map<String, String> variables, Path outputs, Consumer<String> tell) {
        this.commands = commands;
        this.variables = variables;
        this.outputs = outputs;
        this.tell = tell;
    }

    Path output(String name) {
        return outputs.resolve(name + ".log");
    }

    /** Starts the programs that have never run, and undoes all steps. */
    synchronized void startAll() {
        commands.keySet().stream()
                .filter(name -> !running.containsKey(name) || hindered.containsKey(name))
                .forEach(name -> act(running.containsKey(name) ? Action.RESUME_APP : Action.START_APP, name));
    }

    synchronized long countRunning() {
        return running.values().stream()
                .filter(program -> program.status().isEmpty())
                .count();
    }

    /** Throws DrillException if a program has ended with an error. */
    synchronized void requireSound() {
        running.forEach((name, program) -> {
            if (program.status().orElse(0) != 0) {
                throw new DrillException(
                        ended(name, program) + " before the first step; its output is in " + output(name));
            }
        });
    }

    private static String ended(String name, Program program) {
        return "the program " + name + " ended with status " + program.status().orElseThrow();
    }

    /** Carries out a step, and returns the work that undoes it. */
    Runnable run(Step step) {
        if (step.action() == Action.RUN) {
            runCommand(step);
            return () -> {};
        }
        List<String> names =
                step.arguments().containsKey("app") ? List.of(step.argument("app")) : List.copyOf(commands.keySet());
        names.forEach(name -> act(step.action(), name));
        return () -> step.action().remedy().ifPresent(remedy -> names.forEach(name -> act(remedy, name)));
    }

    /** The command's background processes go on until the drill ends. */
    private void runCommand(Step step) {
        tell.accept("run the command in line " + step.line());
        Path output = output("line." + step.line());
        Program command = start(step.argument("command"), Map.of(), NO_INPUT, output);
        OptionalInt status = command.await(Conditions.limitS(step));
        if (status.orElse(-1) != 0) {
            command.close();
            throw new DrillException("the command in line " + step.line()
                    + (status.isEmpty()
                            ? " did not end in time; raise its within"
                            : " ended with status " + status.getAsInt())
                    + "; its output is in " + output);
        }
    }

    /** Starts a command that is no program of the application. */
    synchronized Program start(String command, Map<String, String> more, Path input, Path output) {
        Map<String, String> all = new HashMap<>(variables);
        all.putAll(more);
        others.add(new Program(command, all, input, output));
        return others.getLast();
    }

    private synchronized void act(Action action, String name) {
        tell.accept(action.key() + " " + name);
        switch (action) {
            case START_APP -> {
                if (!running.containsKey(name) || running.get(name).status().isPresent()) {
                    end(name, Program::close);
                    running.put(name, new Program(commands.get(name), variables, NO_INPUT, output(name)));
                    release(name);
                }
            }
            case KILL_APP, STOP_APP, RESTART_APP -> {
                hindered.putIfAbsent(name, new Hindered(action, System.currentTimeMillis()));
                end(name, action == Action.STOP_APP ? program -> stop(name, program) : Program::close);
                if (action == Action.RESTART_APP) {
                    act(Action.START_APP, name);
                }
            }
            case PAUSE_APP -> {
                hindered.putIfAbsent(name, new Hindered(action, System.currentTimeMillis()));
                Optional.ofNullable(running.get(name)).ifPresent(program -> program.signal("STOP"));
            }
            case RESUME_APP -> {
                if (running.containsKey(name)) {
                    running.get(name).signal("CONT");
                    release(name);
                }
            }
            default -> throw new IllegalStateException(action.key() + " does not act on a program");
        }
    }

    private void release(String name) {
        Hindered was = hindered.remove(name);
        if (was != null) {
            faults.add(new Fault(
                    was.action(),
                    was.sinceMs(),
                    System.currentTimeMillis(),
                    Set.of(),
                    "",
                    was.action().key() + " " + name));
        }
    }

    /** Ends a program in that way, and notes if it had failed by itself before. */
    private void end(String name, Consumer<Program> way) {
        Program program = running.remove(name);
        if (program == null) {
            return;
        }
        if (program.status().orElse(0) != 0) {
            findings.add(new Finding(
                    Finding.Kind.PROGRAM,
                    name,
                    ended(name, program) + " by itself",
                    "its output says why, in " + output(name)));
        } else if (program.status().isPresent()) {
            tell.accept(ended(name, program) + " before it was told to");
        }
        way.accept(program);
    }

    private void stop(String name, Program program) {
        if (!program.stop()) {
            tell.accept("the program " + name + " has ignored SIGTERM, and was killed");
        }
    }

    /** Stops the programs one after the other, in the order in which the user has named them. */
    synchronized void stopAll() {
        commands.keySet().forEach(name -> end(name, program -> stop(name, program)));
    }

    /** Returns the times in which steps kept a program from its work. */
    synchronized List<Fault> faults() {
        return faults.stream().sorted(Comparator.comparingLong(Fault::startMs)).toList();
    }

    synchronized List<Finding> findings() {
        return List.copyOf(findings);
    }

    @Override
    public synchronized void close() {
        running.values().forEach(Program::close);
        others.forEach(Program::close);
    }
}
