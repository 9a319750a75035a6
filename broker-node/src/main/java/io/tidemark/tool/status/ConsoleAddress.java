package io.tidemark.tool.status;

import io.tidemark.config.QuorumVoter;
import io.tidemark.node.HealthServer;
import io.tidemark.node.HttpProbe;
import io.tidemark.node.ResolvedCluster;
import java.util.List;
import java.util.Optional;

/** Asks the health ports of brokers where their consoles are, for {@code tidemark console}. */
public final class ConsoleAddress {

    private ConsoleAddress() {}

    /**
     * Prints the id and the address of the first broker that has a console, and returns the exit status.
     * @param wanted the ids of the brokers to ask; none for all
     */
    public static int run(ResolvedCluster cluster, List<String> wanted) throws InterruptedException {
        List<QuorumVoter> ports = cluster.healthOfBrokers().stream()
                .filter(port -> wanted.isEmpty() || wanted.contains(String.valueOf(port.id())))
                .toList();
        if (ports.isEmpty()) {
            System.err.println(
                    "tidemark: console needs a broker's port for health and metrics; the broker's log names its console too");
            return 1;
        }
        Optional<HttpProbe.Reply> found = find(ports);
        found.ifPresent(reply -> System.out.print(reply.node().id() + " " + reply.body()));
        return found.isPresent() ? 0 : 1;
    }

    /** The body of the reply is the address. If there is none, prints the reason of each broker on standard error. */
    public static Optional<HttpProbe.Reply> find(List<QuorumVoter> brokers) throws InterruptedException {
        List<HttpProbe.Reply> replies = HttpProbe.ask(brokers, HealthServer.CONSOLE_PATH);
        Optional<HttpProbe.Reply> found =
                replies.stream().filter(reply -> reply.status() == 200).findFirst();
        if (found.isEmpty()) {
            replies.forEach(reply -> System.err.println("broker " + reply.node().id() + reason(reply)));
        }
        return found;
    }

    private static String reason(HttpProbe.Reply reply) {
        if (!reply.answered()) {
            return " does not answer (" + reply.problem() + "); start it";
        }
        return reply.status() == 404
                ? " is still starting"
                : ": " + reply.body().strip();
    }
}
