package io.tidemark.tool.log;

import io.tidemark.model.OffsetRange;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Gives up records that are damaged on every replica, so that consumers and followers get past them (G3.9). */
@Command(
        name = "skip",
        header = "gives up records that no replica can read",
        mixinStandardHelpOptions = true,
        description = {
            "Gives up records that no replica can read: empty batches take their place, for good. Tries a repair first,"
                    + " and refuses if a replica has one of the offsets. The metadata log records the user and the reason."
        },
        footer = {"", "Example:", "  tidemark log skip orders 3 1200 1299 --reason 'both disks failed, ticket 4711'"})
final class SkipCommand implements Callable<Integer> {
    @Mixin
    private LivePartition partition;

    @Parameters(index = "2", paramLabel = "FROM", description = "the first offset to give up")
    private long first;

    @Parameters(index = "3", paramLabel = "TO", description = "the last offset to give up")
    private long last;

    @Option(names = "--reason", paramLabel = "TEXT", required = true, description = "for the metadata log")
    private String reason;

    @Option(names = "--force", description = "go on although a replica does not answer; it may have the records")
    private boolean force;

    @ParentCommand
    private LogTool main;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (first < 0 || last < first || last == Long.MAX_VALUE) {
            throw new ParameterException(spec.commandLine(), "FROM and TO must be offsets, and FROM not above TO");
        }
        if (reason.isBlank()) {
            throw new ParameterException(spec.commandLine(), "--reason must not be empty");
        }
        OffsetRange range = new OffsetRange(first, last + 1);
        refuseUnlessLost(range, partition.order(null, ""));
        List<LivePartition.Answer> answers = partition.order(range, reason.strip());
        answers.forEach(answer -> main.out().println(answer.words()));
        if (answers.stream().anyMatch(answer -> isDamaged(answer, range) || answer.silent() && !force)) {
            throw new IOException("not all replicas have skipped " + range + "; the logs of the brokers say why");
        }
        main.out().println("skipped " + range + ": consumers continue at offset " + range.to());
        return 0;
    }

    private void refuseUnlessLost(OffsetRange range, List<LivePartition.Answer> answers) throws IOException {
        for (LivePartition.Answer answer : answers) {
            if (answer.silent() && !force) {
                throw refusal("broker " + answer.broker()
                        + " does not answer and may have the records. Start it, or use --force");
            }
            long offset = answer.firstReadable(range);
            if (offset >= 0 && offset < answer.why().at("/tier/localStart").asLong()) {
                throw refusal("offset " + offset + " is in the cold tier, which this command does not change;"
                        + " tidemark tier skip gives up records that the store has lost");
            }
            if (offset >= 0) {
                throw refusal("broker " + answer.broker() + " can read offset " + offset);
            }
        }
        if (answers.stream()
                .noneMatch(answer -> answer.ranges().stream()
                        .anyMatch(damaged -> range.from() <= damaged.from() && damaged.from() < range.to()))) {
            throw refusal("no damage begins in " + range + "; the command repair names the damaged offsets");
        }
    }

    private static boolean isDamaged(LivePartition.Answer answer, OffsetRange range) {
        return answer.ranges().stream().anyMatch(damaged -> damaged.from() < range.to() && range.from() < damaged.to());
    }

    private static IOException refusal(String why) {
        return new IOException("nothing was skipped: " + why);
    }
}
