package io.tidemark.server;

import static io.tidemark.server.PassingClients.errors;
import static io.tidemark.server.PassingClients.settled;

import io.tidemark.broker.net.RawClient;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Takes brokers to a limit of their clients.
 *
 * @param taken the numbers of the requests that have succeeded
 */
record Flood(Set<Integer> taken, AbstractResponse refusal) {
    private static final int CONNECTIONS = 24;

    interface Requests {
        AbstractRequest of(String key, int number);
    }

    /** Sends numbered requests, each to the broker of its key, until one is refused. */
    static Flood of(IntFunction<String> keys, ToIntFunction<String> ports, Requests requests) throws Exception {
        AtomicInteger next = new AtomicInteger();
        Set<Integer> taken = ConcurrentHashMap.newKeySet();
        Map<Integer, AbstractResponse> refused = new ConcurrentHashMap<>();
        PassingClients.together(Collections.nCopies(CONNECTIONS, () -> {
            Map<Integer, RawClient> clients = new HashMap<>();
            try {
                while (refused.isEmpty()) {
                    int number = next.getAndIncrement();
                    String key = keys.apply(number);
                    int port = ports.applyAsInt(key);
                    if (!clients.containsKey(port)) {
                        clients.put(port, new RawClient(port).patient());
                    }
                    AbstractResponse response = settled(clients.get(port), requests.of(key, number));
                    if (errors(response).isEmpty()) {
                        taken.add(number);
                    } else {
                        refused.put(number, response);
                    }
                }
            } finally {
                for (RawClient client : clients.values()) {
                    client.close();
                }
            }
        }));
        return new Flood(taken, refused.values().iterator().next());
    }

    int first() {
        return taken.stream().min(Integer::compare).orElseThrow();
    }
}
