package io.tidemark.broker.mirror;

import io.tidemark.broker.net.LoopHost;
import io.tidemark.broker.net.mirror.SourceLink;
import io.tidemark.broker.net.peer.PeerConnection;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.broker.net.relay.Reply;
import io.tidemark.broker.partition.LoopServices;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.SourceCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Checks that each broker can log in at a source, with the same kind of connection as its fetchers (M3). A login may take
 * seconds, so the probe needs a relay of its own.
 *
 * @param loop runs the connections, on {@code host}
 * @param workers read files and key stores
 */
public record SourceProbe(SourceFiles files, Relay relay, LoopServices loop, LoopHost host, Executor workers) {
    /** Takes the name of a mirror. */
    public static final Question<String, Outcome> QUESTION =
            new Question<>(QuestionId.SOURCE_PROBE, String.class, Outcome.class);

    /** Ends a check before the connection between two brokers would time out. */
    private static final long LOGIN_PATIENCE_MS = 8_000;

    /** The answer of one broker; see {@link SourceCheck}. */
    public record Outcome(String file, String clusterId, String problem) {}

    /**
     * Asks all brokers. Throws InvalidRequestException for a name that no mirror can have.
     *
     * @param listener the name of the inter-broker listener
     */
    public CompletableFuture<List<SourceCheck>> everywhere(String mirror, ClusterImage image, String listener) {
        SourceFiles.checkName(mirror);
        Map<BrokerState, Reply<Outcome>> replies = new TreeMap<>(Comparator.comparingInt(BrokerState::id));
        image.brokers().values().forEach(broker -> replies.put(broker, relay.ask(broker.id(), QUESTION, mirror)));
        return CompletableFuture.supplyAsync(
                () -> replies.entrySet().stream()
                        .map(one -> await(one.getKey().id(), one.getKey().endpoint(listener), one.getValue()))
                        .toList(),
                workers);
    }

    private static SourceCheck await(int broker, Endpoint endpoint, Reply<Outcome> reply) {
        String name = endpoint == null ? "" : endpoint.host();
        try {
            Outcome outcome = reply.await(2 * LOGIN_PATIENCE_MS);
            return new SourceCheck(broker, name, outcome.file(), outcome.clusterId(), outcome.problem());
        } catch (IOException e) {
            return new SourceCheck(broker, name, null, null, e.getMessage());
        }
    }

    /** Reads this broker's file anew, and logs in with it. One address that answers is enough. */
    public CompletableFuture<Outcome> here(String mirror) {
        Path file = files.file(mirror);
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        workers.execute(() -> {
            try (SourceLogin login = SourceLogin.open(file, files.clientProperties(mirror))) {
                List<SourceLink> links = new ArrayList<>();
                loop.post(() -> connect(file.toString(), login, links, outcome));
                outcome.join();
                loop.post(() -> links.forEach(SourceLink::close));
            } catch (IOException e) {
                outcome.complete(new Outcome(file.toString(), null, e.getMessage()));
            }
        });
        Outcome silence = new Outcome(file.toString(), null, "the source does not answer" + advice(file.toString()));
        return outcome.completeOnTimeout(silence, LOGIN_PATIENCE_MS, TimeUnit.MILLISECONDS);
    }

    private void connect(String file, SourceLogin login, List<SourceLink> links, CompletableFuture<Outcome> outcome) {
        List<String> problems = new ArrayList<>();
        for (Endpoint endpoint : login.bootstrap()) {
            SourceLink link = new SourceLink(
                    loop, endpoint, () -> PeerConnection.open(host, endpoint, login.settings()), problem -> {
                        problems.add(problem);
                        if (problems.size() == login.bootstrap().size()) {
                            outcome.complete(new Outcome(file, null, String.join("; ", problems) + advice(file)));
                        }
                    });
            links.add(link);
            link.describe(List.of(), cluster -> outcome.complete(new Outcome(file, cluster.clusterId(), null)));
        }
    }

    private static String advice(String file) {
        return "; check bootstrap.servers, security.protocol and the login in " + file;
    }
}
