package io.tidemark.tool.cli.balance;

import com.google.common.base.Strings;
import io.tidemark.common.json.Mappers;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.BalanceSettings;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.Durations;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.OwnCalls;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Runs {@code tidemark balance}: prints the report of the balancer, which moves replicas and leaders between brokers.
 * An optional action first sets its mode, pauses it, or lets it move partitions that were placed by hand.
 */
@Command(
        name = "balance",
        description = "Shows the brokers' loads, the balancer's next moves, the time left, and what is in its way.",
        footer = {
            "%nActions:",
            "  on, advise     lets the balancer act, or only plan",
            "  pause TIME     begins no move for that long, such as 4h",
            "  resume         ends the pause",
            "  unpin [TOPIC]  lets it move the partitions that were placed by hand"
        })
public final class Balance extends ClientCommand {
    private static final List<String> ACTIONS = List.of("on", "advise", "pause", "resume", "unpin");

    /** Offers the actions to the shell's completion. */
    static final class Actions implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return ACTIONS.iterator();
        }
    }

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "ACTION",
            description = "see below",
            completionCandidates = Actions.class)
    private String action = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "ARGUMENT", description = "of the action")
    private String argument;

    private Duration pause;

    @Override
    protected void checkUsage() {
        if (!action.isEmpty() && !ACTIONS.contains(action)) {
            throw Failure.ofUsage("unknown action " + action + "; the actions are on, advise, pause, resume and unpin");
        } else if (action.equals("pause")) {
            try {
                pause = Durations.parse(Strings.nullToEmpty(argument));
            } catch (IllegalArgumentException e) {
                throw Failure.ofUsage(
                        "pause needs a time such as 4h or 30m" + (argument == null ? "" : ": " + e.getMessage()));
            }
        } else if (argument != null && (argument.isEmpty() || !action.equals("unpin"))) {
            throw Failure.ofUsage("unexpected argument '" + argument + "'");
        }
    }

    @Override
    protected void run(Cluster cluster) throws IOException {
        OwnCalls calls = new OwnCalls(cluster);
        // First, because a cluster without a balancer would store its settings without a word.
        BalanceReport report = calls.balance();
        if (!action.isEmpty()) {
            act(calls);
            report = calls.balance();
        }
        print(Mappers.lenient().convertValue(report, Map.class), BalanceText.lines(report));
    }

    private void act(OwnCalls calls) {
        switch (action) {
            case "pause" -> calls.set(BalanceSettings.PAUSED_UNTIL, System.currentTimeMillis() + pause.toMillis());
            case "resume" -> calls.set(BalanceSettings.PAUSED_UNTIL, 0);
            case "unpin" -> calls.order(OwnResource.BALANCE, OwnResource.UNPIN, Strings.nullToEmpty(argument));
            default -> calls.set(BalanceSettings.MODE, action);
        }
    }
}
