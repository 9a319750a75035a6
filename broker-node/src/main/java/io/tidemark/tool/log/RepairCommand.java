package io.tidemark.tool.log;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/** Has the running replicas of a partition do now what the scrubber would do within its interval. */
@Command(
        name = "repair",
        header = "has the running brokers search a partition for damage, and repair it",
        mixinStandardHelpOptions = true,
        description = {
            "Has every replica of a partition read its whole log, and copy damaged ranges from another replica.",
            "The brokers must be running. Ends with status 1 if damage is left or a replica does not answer."
        },
        footer = {"", "Example:", "  tidemark log repair orders 3"})
final class RepairCommand implements Callable<Integer> {
    @Mixin
    private LivePartition partition;

    @ParentCommand
    private LogTool main;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<LivePartition.Answer> answers = partition.order(null, "");
        answers.forEach(answer -> main.out().println(answer.words()));
        answers.stream()
                .flatMap(answer -> answer.ranges().stream())
                .distinct()
                .filter(range ->
                        answers.stream().allMatch(answer -> !answer.silent() && answer.firstReadable(range) < 0))
                .forEach(range -> main.out()
                        .println("No replica has " + range + ". To give up the records, use the command: skip "
                                + partition.arguments() + " " + range.from() + " " + (range.to() - 1)
                                + " --reason TEXT"));
        return answers.stream().anyMatch(answer -> answer.silent() || answer.damaged()) ? 1 : 0;
    }
}
