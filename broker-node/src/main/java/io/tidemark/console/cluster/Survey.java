package io.tidemark.console.cluster;

import com.google.common.collect.Maps;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.Reply;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * Sends one fixed query, such as that for the lag of groups, to all reachable brokers. All users share the answers for
 * 1.5 s, so more browsers cause no more queries. {@link #send} starts the queries, and {@link #take} also waits for
 * them. Thread-safe.
 */
public final class Survey<A> {
    private static final long FRESH_MS = 1_500;
    private static final long PATIENCE_MS = 1_500;

    /** @param silent a sentence for each broker that is in service and has not answered */
    public record Result<A>(Map<Integer, A> answers, Map<Integer, String> silent) {
        public static <A> Result<A> await(Map<Integer, Reply<A>> replies) {
            Result<A> result = new Result<>(new TreeMap<>(), new TreeMap<>());
            replies.forEach((broker, reply) -> {
                try {
                    result.answers.put(broker, reply.await(PATIENCE_MS));
                } catch (IOException e) {
                    result.silent.put(broker, e.getMessage());
                }
            });
            return result;
        }
    }

    private final Backend backend;
    private final IntFunction<Reply<A>> ask;
    private Map<Integer, Reply<A>> replies = Map.of();

    public <Q> Survey(Backend backend, Question<Q, A> question, Q asked) {
        this.backend = backend;
        this.ask = broker -> backend.questions().ask(broker, question, asked);
    }

    public Result<A> take() {
        return Result.await(send());
    }

    /** A broker that hangs is not asked again, so it delays only one call. */
    public synchronized Map<Integer, Reply<A>> send() {
        Map<Integer, Reply<A>> earlier = replies;
        replies = Maps.toMap(backend.reachable(), broker -> {
            Reply<A> last = earlier.get(broker);
            return last != null && (!last.done() || last.ageMs() < FRESH_MS) ? last : ask.apply(broker);
        });
        return replies;
    }

    /** Called after a change that the next page must show. */
    public synchronized void forget() {
        replies = Map.of();
    }
}
