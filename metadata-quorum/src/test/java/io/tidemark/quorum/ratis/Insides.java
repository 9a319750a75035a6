package io.tidemark.quorum.ratis;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import org.apache.ratis.server.RaftServer;

/** Gives the tests of other packages the parts of a controller that are not public. */
public final class Insides {
    private Insides() {}

    /** Starts a controller with {@link ScriptedDecisions}. All calls of its transport go through the tap. */
    public static QuorumServer start(QuorumSettings settings, FatalHandler fatal, UnaryOperator<RaftServer> tap)
            throws IOException {
        return QuorumServer.start(settings, new ScriptedDecisions(), NodeClock.SYSTEM, fatal, tap);
    }

    public static RaftServer.Division division(QuorumServer server) {
        return server.division();
    }

    public static ClusterImage image(RaftServer.Division division) {
        return ((MetadataStateMachine) division.getStateMachine()).applied().image();
    }

    /** Makes one attempt. */
    public static CompletableFuture<QuorumReply.Answer> submit(QuorumServer server, QuorumCommand command) {
        return server.commands().send(command).thenApply(HarnessClient::answer);
    }

    public static boolean takeSnapshot(QuorumServer server) throws ExecutionException, InterruptedException {
        return server.takeSnapshot();
    }

    public static void closeAbruptly(QuorumServer server) throws IOException {
        server.closeAbruptly();
    }
}
