package io.tidemark.drill.run;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.tidemark.drill.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stands between the brokers and their S3 server, where it counts, delays, holds, swallows or refuses requests. A client
 * sends a request only after the last answer, so the line of each request begins a piece of the stream.
 */
final class StoreGate implements Addresses.Filter {
    private static final Pattern REQUEST = Pattern.compile("(GET|PUT|DELETE) /" + SeaweedFs.BUCKET + "\\S*");
    private static final int LINE_BYTES = 256;

    enum State {
        UP,
        /** Every request loses its connection. */
        DOWN,
        /** Requests are never answered, not even when the store is up again. */
        HANGING
    }

    private record Hold(String folder, CompletableFuture<String> caught, CompletableFuture<Void> released) {}

    private final Multiset<String> requests = ConcurrentHashMultiset.create();
    private volatile State state = State.UP;
    private volatile long getDelayMs;
    private volatile Hold hold;

    /** Also lets a held request pass. */
    void set(State next) {
        state = next;
        release();
    }

    void delayGets(long delayMs) {
        getDelayMs = delayMs;
    }

    /** Holds the next PUT into a folder until {@link #set}. The result gives its line. */
    CompletableFuture<String> holdPut(String folder) {
        release();
        hold = new Hold(folder, new CompletableFuture<>(), new CompletableFuture<>());
        return hold.caught;
    }

    private void release() {
        if (hold != null) {
            hold.released.complete(null);
        }
    }

    /** Lets the counts begin anew. Each file has its own, so they would fill the heap in a long drill. */
    void forgetRequests() {
        requests.clear();
    }

    /** Returns how many requests so far had this method, and this text in their path or query. */
    long count(String method, String text) {
        return requests.stream()
                .filter(line -> line.startsWith(method) && line.contains(text))
                .count();
    }

    @Override
    public boolean admits(byte[] bytes, int count) throws IOException {
        Matcher request =
                REQUEST.matcher(new String(bytes, 0, Math.min(count, LINE_BYTES), StandardCharsets.ISO_8859_1));
        if (request.lookingAt()) {
            String line = request.group();
            requests.add(line);
            Hold current = hold;
            if (line.startsWith("GET")) {
                Waiting.seconds(getDelayMs / 1e3);
            } else if (line.startsWith("PUT")
                    && current != null
                    && line.contains(current.folder)
                    && current.caught.complete(line)) {
                current.released.join();
            }
        }
        return switch (state) {
            case UP -> true;
            case HANGING -> false;
            case DOWN -> throw new IOException("the store is down");
        };
    }
}
