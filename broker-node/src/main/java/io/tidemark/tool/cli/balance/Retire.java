package io.tidemark.tool.cli.balance;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Inventory;
import io.tidemark.tool.cli.common.OwnCalls;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.RetriableException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs {@code tidemark retire}: has the balancer move all replicas off a broker, or cancels that. With {@code --wait}
 * it polls until the broker is empty and stopped, and then unregisters it. If an inventory lists the broker, the
 * command stops it and takes it out of the inventory; otherwise the user stops it.
 */
@Command(name = "retire", description = "Moves all replicas away from a broker.")
public final class Retire extends ClientCommand {
    /** The interval between polls. */
    private static final Duration LOOK = Duration.ofSeconds(1);

    @Parameters(index = "0", arity = "0..1", paramLabel = "BROKER", description = "its id")
    private Integer id;

    @Option(
            names = "--wait",
            description =
                    "waits until it is empty and stopped, and unregisters it; stops a broker of an inventory, and comments out its line")
    private boolean await;

    @Option(names = "--cancel", description = "ends the retirement")
    private boolean cancel;

    @Option(
            names = "--check-all-but",
            paramLabel = "ID",
            split = ",",
            description = "changes nothing, and fails unless all other brokers can be removed")
    private Set<Integer> staying;

    /** The notes that were already printed, without their digits. */
    private final Set<String> told = new HashSet<>();
    /** The text of the progress line, which a timer thread reads. */
    private volatile String state = "";

    @Override
    protected void checkUsage() {
        if (staying == null && id == null) {
            throw Failure.ofUsage("retire needs the id of a BROKER");
        } else if (staying != null && (id != null || await || cancel)) {
            throw Failure.ofUsage("--check-all-but takes no BROKER, --wait or --cancel");
        } else if (await && cancel) {
            throw Failure.ofUsage("--wait and --cancel exclude each other");
        }
    }

    @Override
    protected void run(Cluster cluster) throws IOException {
        OwnCalls calls = new OwnCalls(cluster);
        BalanceReport before = calls.balance();
        if (staying != null) {
            checkOthers(before);
            return;
        }
        if (await && before.broker(id).isEmpty()) {
            // An earlier run may have ended after the unregistration.
            Optional<Inventory> inventory = inventory(cluster);
            Optional<Inventory.Broker> listed = listedIn(inventory);
            if (listed.isPresent() && !listed.get().running()) {
                finish(cluster, inventory, listed);
                return;
            }
        }
        before.retirementWarning(id)
                .filter(_ -> !cancel)
                .ifPresent(warning -> terminal.note("warning: " + warning + "; --cancel ends the retirement"));
        calls.order(OwnResource.BALANCE, cancel ? OwnResource.KEEP : OwnResource.RETIRE, id);
        if (!await) {
            print(
                    Table.object("broker", id, "state", cancel ? "staying" : "retiring"),
                    List.of("broker " + id
                            + (cancel
                                    ? " stays"
                                    : " retires; 'tidemark balance' shows the progress, and 'tidemark retire " + id
                                            + " --wait' finishes it")));
            return;
        }
        before.broker(id)
                .filter(broker -> broker.replicas() > 0)
                .ifPresent(broker -> terminal.note("broker " + id + " gives away "
                        + Text.count(broker.replicas(), "replica") + "; that goes on after Ctrl-C"));
        waitUntilEmpty(calls, /* mayRun= */ true);
        Optional<Inventory> inventory = inventory(cluster);
        Optional<Inventory.Broker> listed = listedIn(inventory);
        if (listed.isPresent() && listed.get().running()) {
            inventory.get().stop(listed.get());
        }
        // A broker on an unreachable machine may still run, so the controllers must miss it too.
        waitUntilEmpty(calls, /* mayRun= */ false);
        finish(cluster, inventory, listed);
    }

    private Optional<Inventory.Broker> listedIn(Optional<Inventory> inventory) throws IOException {
        return inventory.isEmpty() ? Optional.empty() : inventory.get().broker(id);
    }

    /** Takes the empty and stopped broker out of the cluster, and out of the inventory that lists it. */
    private void finish(Cluster cluster, Optional<Inventory> inventory, Optional<Inventory.Broker> listed)
            throws IOException {
        try {
            cluster.await(cluster.admin.unregisterBroker(id).all());
        } catch (BrokerIdNotRegisteredException _) {
            // An earlier request has taken effect, and its answer was lost.
        }
        print(Table.object("broker", id, "state", "retired"), List.of("broker " + id + " is retired and unregistered"));
        if (listed.isPresent()) {
            inventory.get().markRetired(listed.get());
            terminal.note("its line in " + inventory.get().file()
                    + " is now a comment; disable its systemd unit if it has one");
        }
    }

    /** An empty broker that runs must retire too, because it could get a replica before it stops. */
    private void checkOthers(BalanceReport report) {
        List<BalanceReport.Broker> needed = report.brokers().stream()
                .filter(broker -> !staying.contains(broker.id()))
                .filter(broker -> broker.replicas() > 0 || (broker.present() && !broker.retiring()))
                .toList();
        print(
                Table.object(
                        "needed", needed.stream().map(BalanceReport.Broker::id).toList()),
                needed.isEmpty()
                        ? List.of("no other broker has replicas")
                        : needed.stream().map(Retire::remedy).toList());
        if (!needed.isEmpty()) {
            throw new Failure("remove these brokers only when they are retiring and empty");
        }
    }

    private static String remedy(BalanceReport.Broker broker) {
        return "broker " + broker.id() + " has " + Text.count(broker.replicas(), "replica")
                + (broker.retiring()
                        ? " left; 'tidemark balance' shows the progress"
                        : "; run: tidemark retire " + broker.id());
    }

    /** Waits until the broker has no replicas and, unless it may run, until it has stopped. */
    private void waitUntilEmpty(OwnCalls calls, boolean mayRun) throws IOException {
        try (Progress progress = new Progress(terminal, true, () -> state)) {
            while (!isDone(calls, mayRun)) {
                Uninterruptibles.sleepUninterruptibly(LOOK);
            }
        }
    }

    private boolean isDone(OwnCalls calls, boolean mayRun) throws IOException {
        BalanceReport report;
        try {
            report = calls.balance();
        } catch (RetriableException e) {
            tell("the cluster does not answer; still waiting");
            return false;
        }
        BalanceReport.Broker broker = report.broker(id)
                .filter(BalanceReport.Broker::retiring)
                .orElseThrow(() ->
                        new Failure("broker " + id + " no longer retires: somebody has cancelled or finished that"));
        state = Text.count(broker.replicas(), "replica") + " left; " + BalanceText.summary(report);
        if (broker.replicas() > 0) {
            report.obstaclesToRetirement().forEach(this::tell);
            return false;
        } else if (broker.present() && !mayRun) {
            tell("broker " + id + " is empty; stop it now, so that it can be unregistered");
            return false;
        }
        return true;
    }

    /** Says each sentence once, whatever its numbers are. */
    private void tell(String sentence) {
        if (told.add(sentence.replaceAll("\\d+", ""))) {
            terminal.note(sentence);
        }
    }
}
