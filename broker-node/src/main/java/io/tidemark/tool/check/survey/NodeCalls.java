package io.tidemark.tool.check.survey;

import com.fasterxml.jackson.core.type.TypeReference;
import io.tidemark.common.json.Mappers;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.HttpProbe;
import io.tidemark.node.check.Trials;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;

/** Reads the pages of one node's health port. A failure is an IOException whose message completes "The node cannot be asked: ". */
public record NodeCalls(QuorumVoter port) {
    private static final int PATIENCE_MS = 8_000;

    /** A trial has not ended in time, although the node answers. */
    static final class HangsException extends IOException {
        private static final long serialVersionUID = 1L;

        HangsException(Duration patience) {
            super("it has not ended within " + patience.toSeconds() + " s");
        }
    }

    /** Returns a page that reports on the node, also if its status tells of a node that is not ready. */
    public String text(String path) throws IOException {
        return body(HttpProbe.askOne(port, path, PATIENCE_MS));
    }

    /** Starts a trial, and asks until it has ended. {@code query} is empty, or begins with an ampersand. */
    <T> T trial(String path, String query, Duration patience, TypeReference<T> type) throws IOException {
        String request = path + "?run=" + UUID.randomUUID() + query;
        long deadline = System.nanoTime() + patience.toNanos();
        HttpProbe.Reply reply = HttpProbe.askOne(port, request, PATIENCE_MS);
        while (reply.status() == Trials.RUNNING || reply.status() == Trials.BUSY) {
            if (System.nanoTime() - deadline > 0) {
                throw new HangsException(patience);
            }
            reply = HttpProbe.askOne(port, request, PATIENCE_MS);
        }
        return Mappers.lenient().readValue(body(reply), type);
    }

    private static String body(HttpProbe.Reply reply) throws IOException {
        if (!reply.answered()) {
            throw new IOException(reply.problem());
        } else if (reply.status() == 404) {
            throw new IOException("it lacks this page, because it is still starting or is older than version 0.5");
        } else if (reply.status() != 200 && reply.status() != 503) {
            throw new IOException(reply.body().strip());
        }
        return reply.body();
    }
}
