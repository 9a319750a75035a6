package io.tidemark.common.client.groups;

import io.tidemark.common.client.Brokers;
import io.tidemark.model.MonoTime;
import io.tidemark.node.MonoClock;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Keeps the requests that have timed out, and repeats them until they get an answer. A request that hangs blocks its
 * connection, so these have connections of their own, and take turns on each. Used by one thread.
 */
final class Stragglers {
    /** The time that each reading spends here, enough for the steps of a login. */
    private static final long POLL_MS = 100;

    /** The requests of one broker by their subjects. The first one is under way. */
    private static final class Line {
        final Map<Object, AbstractRequest.Builder<?>> requests = new LinkedHashMap<>();
        /** Null if the first request has yet to be sent. */
        CompletableFuture<AbstractResponse> answer;
    }

    private final Brokers aside;
    private final Map<Integer, Line> lines = new HashMap<>();

    Stragglers(Brokers aside) {
        this.aside = aside;
    }

    void add(int broker, Object subject, AbstractRequest.Builder<?> request) {
        lines.computeIfAbsent(broker, first -> new Line()).requests.put(subject, request);
    }

    boolean has(int broker, Object subject) {
        return lines.containsKey(broker) && lines.get(broker).requests.containsKey(subject);
    }

    /** Continues with the requests of closed connections. */
    void takeOver(Stragglers former) {
        lines.putAll(former.lines);
        lines.values().stream().filter(line -> line.answer != null).forEach(line -> {
            line.answer.cancel(false);
            advance(line);
        });
        lines.values().removeIf(line -> line.requests.isEmpty());
    }

    void keepOnly(Set<Integer> brokers) {
        lines.keySet().retainAll(brokers);
    }

    /** Forgets the subjects that have got an answer. Returns at once if there are none left. */
    void repeat() {
        MonoTime began = MonoClock.SYSTEM.now();
        while (!lines.isEmpty() && MonoClock.SYSTEM.now().since(began) < POLL_MS) {
            lines.forEach((broker, line) -> {
                if (line.answer == null) {
                    line.answer =
                            aside.send(broker, line.requests.values().iterator().next());
                }
            });
            aside.poll(POLL_MS - MonoClock.SYSTEM.now().since(began));
            boolean failed = lines.values().stream().anyMatch(line -> line.answer.isCompletedExceptionally());
            lines.values().stream().filter(line -> line.answer.isDone()).forEach(Stragglers::advance);
            lines.values().removeIf(line -> line.requests.isEmpty());
            if (failed) {
                // A broker that refuses connections would keep this loop spinning.
                return;
            }
        }
    }

    private static void advance(Line line) {
        Object subject = line.requests.keySet().iterator().next();
        AbstractRequest.Builder<?> request = line.requests.remove(subject);
        if (line.answer.isCompletedExceptionally()) {
            line.requests.put(subject, request);
        }
        line.answer = null;
    }
}
